package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import sh.crit.e2d.shell.internal.gogo.Destination;
import sh.crit.e2d.shell.internal.gogo.SessionResults;

/**
 * Writes the value of a Gogo shell statement to the file that {@code > FILE} specifies. Gogo
 * redirects only what a command prints, and would show its return value on the screen.
 */
final class Redirections {
  /**
   * Set while a redirected command runs, so that the commands that it calls are not redirected too.
   */
  private static final ThreadLocal<Boolean> INSIDE = new ThreadLocal<>();

  private Redirections() {}

  /**
   * Wraps a command so that its value is written to the file if the current statement is
   * redirected.
   */
  static Function of(Function command) {
    return applies()
        ? (session, arguments) -> write(session, () -> command.execute(session, arguments))
        : command;
  }

  /**
   * Calls a method, and writes its value to the file if the statement is redirected. In a chain
   * such as {@code $a . b . c} the value is not redirected, because the next method needs it.
   */
  static Object ofMethod(CommandSession session, Callable<Object> method) throws Exception {
    return applies()
            && Process.Utils.current().job().command() instanceof Parser.Statement statement
            && statement.tokens().stream().noneMatch("."::contentEquals)
        ? write(session, method)
        : method.call();
  }

  private static boolean applies() {
    return INSIDE.get() == null && Destination.current() == Destination.FILE;
  }

  private static Object write(CommandSession session, Callable<Object> work) throws Exception {
    PrintStream file = Process.Utils.current().out();
    INSIDE.set(true);
    try {
      Object value = work.call();
      if (value != null) {
        file.println(SessionResults.of(session).text(session, value));
      }
    } finally {
      INSIDE.remove();
    }
    if (file.checkError() && !Thread.currentThread().isInterrupted()) {
      throw new IOException("the answer could not be written to the file; check its disk");
    }
    return null;
  }
}
