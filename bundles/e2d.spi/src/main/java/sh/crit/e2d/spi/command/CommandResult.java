package sh.crit.e2d.spi.command;

import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The result of a command.
 *
 * @param value what a script in the shell gets, and what {@code --output json} prints: a record, a
 *     list, a map or a plain value
 * @param format formats the value as human-readable text, without a line end after the last line.
 *     The shell also applies it to the records that a script has picked from a list
 * @param good whether the exit code is 0 instead of 1
 */
public record CommandResult<T>(
    T value, BiFunction<T, TextLayout, String> format, Predicate<T> good) {

  /** An answer with the exit code 0. */
  public CommandResult(T value, BiFunction<T, TextLayout, String> format) {
    this(value, format, any -> true);
  }

  /** An answer that is one line of text. */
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
