package sh.crit.e2d.config.internal.values;

import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.schema.ValueShape;

/**
 * Describes how the value of a configuration key is written and parsed.
 *
 * @param <T> the type of the value
 * @param parser parses the text, and throws IllegalArgumentException if it is invalid; null if the
 *     value also depends on other keys or on the machine
 * @param defaultParser parses the text of the key's default
 */
public record Syntax<T>(
    ValueShape shape, Function<String, T> parser, Function<String, T> defaultParser) {
  /** The words with which users can disable a feature. */
  static final Set<String> NEVER = Set.of("off", "no", "false", "never", "none");

  /** A boolean in any spelling of YAML 1.1, or as a digit, which scripts use. */
  public static final Syntax<Boolean> BOOLEAN = parsed(ValueShape.FLAG, Syntax::flag);

  public static final Syntax<Duration> DURATION =
      parsed(ValueShape.LITERAL, text -> duration(text, false));

  /** A duration that may also be zero. A word such as {@code off} means zero. */
  public static final Syntax<Duration> DURATION_OR_OFF =
      parsed(ValueShape.LITERAL, text -> duration(text, true));

  public static final Syntax<String> WORD =
      matching(
          "[\\w.-]{1,128}",
          "has characters that are not allowed, or none; use up to 128 letters, digits, - _ and .");

  /** A maintenance window, which is validated but kept as text. An empty text means no window. */
  public static final Syntax<String> WINDOW = parsed(ValueShape.LITERAL, Syntax::window);

  private static final Duration MIN = Duration.ofMillis(100);
  private static final Duration MAX_DURATION = Duration.ofDays(365);

  /** The syntax of a value that depends only on its text. */
  public static <T> Syntax<T> parsed(ValueShape shape, Function<String, T> parser) {
    return new Syntax<>(shape, parser, parser);
  }

  /** The syntax of a value that also depends on other keys or on the machine. */
  public static <T> Syntax<T> dependent(ValueShape shape) {
    return new Syntax<>(shape, null, null);
  }

  /** The syntax of a text that must match a regular expression if it is set. */
  public static Syntax<String> matching(String regex, String problem) {
    return new Syntax<>(ValueShape.TEXT, text -> require(text, regex, problem), text -> text);
  }

  /** The syntax of a count from 1 to 9999. {@code things} is the noun for the error message. */
  public static Syntax<Integer> count(String things) {
    String problem = "is not a number of " + things + "; write one from 1 to 9999";
    return parsed(
        ValueShape.NUMBER, text -> Integer.valueOf(require(text, "[1-9][0-9]{0,3}", problem)));
  }

  boolean isDependent() {
    return parser == null;
  }

  private static String require(String text, String regex, String problem) {
    if (!text.matches(regex)) {
      throw new IllegalArgumentException(problem);
    }
    return text;
  }

  static Duration duration(String text, boolean zeroAllowed) {
    Duration duration = zeroAllowed && isOff(text) ? Duration.ZERO : GoDuration.parse(text);
    if (duration.isZero() && zeroAllowed) {
      return duration;
    }
    if (duration.compareTo(MIN) < 0 || duration.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "is out of range; write a duration from 100ms to 8760h"
              + (zeroAllowed ? ", or 0 to disable it" : ""));
    }
    return duration;
  }

  private static String window(String text) {
    if (text.isEmpty()) {
      return "";
    }
    try {
      MaintenanceWindow.parse(text);
      return text;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "is not a maintenance window: " + MessageText.printable(e.getMessage()), e);
    }
  }

  private static boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "y", "1" -> true;
      case "false", "no", "off", "n", "0" -> false;
      default -> throw new IllegalArgumentException("is not a boolean; write true or false");
    };
  }

  /** Whether the text is {@code off} or one of its synonyms. */
  public static boolean isOff(String text) {
    return NEVER.contains(text.toLowerCase(Locale.ROOT));
  }
}
