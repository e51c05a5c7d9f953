package sh.crit.e2d.shell.internal.gogo;

import java.util.List;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.service.command.Process;

/** Where the output goes for the Gogo shell statement that the current thread runs. */
public enum Destination {
  SCREEN,
  /** The output goes to the next command of a pipe. */
  PIPE,
  /** The statement has {@code > FILE} or {@code >> FILE}. */
  FILE,
  /** The statement is in parentheses, and yields a value. */
  SCRIPT;

  public static Destination current() {
    Process process = Process.Utils.current();
    if (process == null || process.isTty(1)) {
      return SCREEN;
    }
    List<Process> pipe = process.job().processes();
    if (!pipe.get(pipe.size() - 1).equals(process)) {
      return PIPE;
    }
    // For the last command of a pipe, Gogo exposes only the text of the whole pipe, and not the
    // redirections. Assume a file unless the pipe is nested in another statement.
    boolean file =
        process.job().command() instanceof Parser.Statement statement
            ? statement.redirections().stream().anyMatch(r -> r.toString().matches("[1&]?>>?"))
            : process.job().parent() == null;
    return file ? FILE : SCRIPT;
  }
}
