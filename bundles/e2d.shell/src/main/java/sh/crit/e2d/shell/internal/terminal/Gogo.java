package sh.crit.e2d.shell.internal.terminal;

import java.io.InputStream;
import java.io.PrintStream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.threadio.ThreadIO;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/**
 * Creates sessions of the Gogo shell, and installs Gogo's own commands when the first session needs
 * them.
 *
 * @param processor runs the sessions. It is Gogo's implementation class, because subclassing a
 *     session requires that class
 * @param threadIo directs a command's output to its session
 * @param builtins registers Gogo's own commands, such as {@code grep} and {@code each}, unless they
 *     are registered already
 */
public record Gogo(CommandProcessorImpl processor, ThreadIO threadIo, Runnable builtins) {
  /** The scopes in which Gogo searches for a command that is typed without one, in order. */
  private static final String SCOPES = "e2d:gogo:*";

  /** A new session, which the caller must close. */
  CommandSession session(GogoAudit audit, InputStream in, PrintStream out, PrintStream err) {
    builtins.run();
    CommandSession session = new LastingSession(processor, audit, in, out, err);
    session.put("SCOPE", SCOPES);
    if (session.get(GogoCommands.FRAMEWORK_LOG) instanceof Function log) {
      Function withHint =
          (s, arguments) -> {
            try {
              return log.execute(s, arguments);
            } finally {
              err.println(GogoCommands.ABOUT_FRAMEWORK_LOG);
            }
          };
      session.put(GogoCommands.FRAMEWORK_LOG, withHint);
    }
    return session;
  }
}
