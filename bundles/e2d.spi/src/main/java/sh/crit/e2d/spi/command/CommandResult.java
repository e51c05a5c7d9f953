package sh.crit.e2d.spi.command;

import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The result of a command.
 *
 * @param value the value that a script in e2d's shell receives, and that {@code --output json}
 *     prints: a record, a list, a map or a plain value
 * @param format formats the value as human-readable text, without a trailing newline. The shell
 *     also applies it to the records that a script has picked from a list
 * @param good tests the value for success: the exit code is 0 if it passes, and 1 otherwise
 */
public record CommandResult<T>(
    T value, BiFunction<T, TextLayout, String> format, Predicate<T> good) {

  /** Creates a result with the exit code 0. */
  public CommandResult(T value, BiFunction<T, TextLayout, String> format) {
    this(value, format, any -> true);
  }

  /** Creates a result that is one line of text. */
  public static CommandResult<String> of(String line) {
    return new CommandResult<>(line, (text, screen) -> TextLayout.clean(text));
  }

  public int exitCode() {
    return good.test(value) ? 0 : 1;
  }

  public String text(TextLayout screen) {
    return format.apply(value, screen);
  }
}
