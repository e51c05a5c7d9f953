package sh.crit.e2d.db.service.internal.gogo;

import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/**
 * An e2db shell command. It is a Gogo {@link Function}, because Gogo would convert the arguments of
 * a plain method, and row keys must stay exactly as typed. The command is connected to the database
 * only while it runs.
 */
abstract class DbCommand implements Function {
  private final E2dbConfig config;
  private final String usage;
  private final int words;

  /**
   * Creates a command.
   *
   * @param usage the command's synopsis
   * @param words minimum number of positional arguments
   */
  DbCommand(E2dbConfig config, String usage, int words) {
    this.config = config;
    this.usage = usage;
    this.words = words;
  }

  @Override
  public final Object execute(CommandSession session, List<Object> given) throws CommandFailure {
    CommandArguments arguments = CommandArguments.of(usage, words, given);
    try (E2db db = E2db.connect(arguments.namespace().map(config::withNamespace).orElse(config))) {
      return answer(db, arguments);
    } catch (E2dbException e) {
      if (e.reason() == Reason.BAD_QUERY) {
        throw new BadUsage(e.getMessage());
      }
      throw new CommandFailure(e.getMessage(), e);
    }
  }

  final BadUsage wrong(String what) {
    return CommandArguments.wrong(usage, what);
  }

  /** Returns the text to print. */
  abstract String answer(E2db db, CommandArguments arguments) throws CommandFailure;

  /**
   * Thrown for invalid arguments. The shell recognises this type and uses the matching exit code.
   * Gogo prints the result of {@link #toString} on one line.
   */
  static final class BadUsage extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    BadUsage(String message) {
      super(DocumentText.clean(message));
    }

    @Override
    @SuppressWarnings(
        "OverrideThrowableToString") // Gogo prints this string, and the default would include the
    // class name.
    public String toString() {
      return getMessage();
    }
  }

  /** The failure of a correctly called command. Gogo prints {@link #toString} on one line. */
  static final class CommandFailure extends Exception {
    private static final long serialVersionUID = 1L;

    CommandFailure(String message, Throwable cause) {
      super(DocumentText.clean(message), cause);
    }

    @Override
    @SuppressWarnings(
        "OverrideThrowableToString") // Gogo prints this string, and the default would include the
    // class name.
    public String toString() {
      return getMessage();
    }
  }
}
