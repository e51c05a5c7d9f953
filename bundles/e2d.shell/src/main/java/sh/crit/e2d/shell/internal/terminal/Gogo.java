package sh.crit.e2d.shell.internal.terminal;

import java.io.InputStream;
import java.io.PrintStream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.threadio.ThreadIO;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;

/**
 * Gogo, which installs its own commands when the first session needs them.
 *
 * @param processor runs the sessions; Gogo's own class, because only that has sessions to extend
 * @param threadIo directs a command's output to its session
 * @param builtins installs Gogo's own commands
 */
public record Gogo(CommandProcessorImpl processor, ThreadIO threadIo, Builtins builtins) {
  /** The order in which commands without a scope are found: e2d's first. */
  private static final String SCOPES = "e2d:gogo:*";

  /** Gogo's own commands: {@code grep}, {@code each}, {@code complete} and so on. */
  @FunctionalInterface
  public interface Builtins {
    /** Registers the commands with the processor, unless they are registered already. */
    void install();
  }

  /** A new session, which the caller must close. */
  CommandSession session(InputStream in, PrintStream out, PrintStream err) {
    builtins.install();
    CommandSession session = new LastingSession(processor, in, out, err);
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
