package sh.crit.e2d.config.internal.values;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * Parses and formats durations in Go's notation: {@code 300ms}, {@code 1.5h}, {@code 1h30m}. The
 * parser also accepts spaces, days, weeks and written-out units: {@code 5 min}, {@code 7 days}.
 */
public final class GoDuration {
  private static final String EXAMPLES = "write a duration such as 30s, 5m or 1h30m";
  private static final int MAX_LENGTH = 64;
  private static final BigDecimal LARGEST = BigDecimal.valueOf(Long.MAX_VALUE);

  /** Nanoseconds in each unit. Micro may be written with the micro sign or the Greek mu. */
  private static final Map<String, Long> UNITS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "\u00b5s", 1_000L,
          "\u03bcs", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L,
          "d", 86_400_000_000_000L,
          "w", 604_800_000_000_000L);

  /** Maps written-out units, in the singular, to their symbols. */
  private static final Map<String, String> WORDS =
      Map.of(
          "msec", "ms",
          "millisecond", "ms",
          "sec", "s",
          "second", "s",
          "min", "m",
          "minute", "m",
          "hr", "h",
          "hour", "h",
          "day", "d",
          "week", "w");

  private GoDuration() {}

  /**
   * Parses a duration.
   *
   * @throws IllegalArgumentException if the text is invalid. The message omits its subject, as in
   *     "is negative; ...", so that the caller can prepend the value
   */
  public static Duration parse(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    if (text.startsWith("-")) {
      throw new IllegalArgumentException("is negative; " + EXAMPLES);
    }
    if (text.isEmpty() || text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("is not a duration; " + EXAMPLES);
    }
    BigDecimal nanos = BigDecimal.ZERO;
    int at = 0;
    while (at < text.length()) {
      int unitAt = skip(text, at, true);
      int end = skip(text, unitAt, false);
      nanos = nanos.add(part(text.substring(at, unitAt), text.substring(unitAt, end)));
      at = end;
    }
    if (nanos.compareTo(LARGEST) > 0) {
      throw new IllegalArgumentException("is too long; " + EXAMPLES);
    }
    return Duration.ofNanos(nanos.longValue());
  }

  /** Formats a duration in Go's notation, omitting the units whose count is zero. */
  public static String format(Duration duration) {
    if (duration.isZero()) {
      return "0s";
    }
    StringBuilder text = new StringBuilder();
    append(text, duration.toHours(), "h");
    append(text, duration.toMinutesPart(), "m");
    append(text, duration.toSecondsPart(), "s");
    append(text, duration.toMillisPart(), "ms");
    append(text, duration.toNanosPart() % 1_000_000, "ns");
    return text.toString();
  }

  private static void append(StringBuilder text, long count, String unit) {
    if (count > 0) {
      text.append(count).append(unit);
    }
  }

  private static BigDecimal part(String number, String spacedUnit) {
    String unit = spacedUnit.strip();
    boolean digits = number.chars().anyMatch(c -> c != '.');
    if (!digits || number.indexOf('.') != number.lastIndexOf('.')) {
      throw new IllegalArgumentException("is not a duration; " + EXAMPLES);
    }
    if (unit.isEmpty()) {
      throw new IllegalArgumentException("has no unit; " + EXAMPLES);
    }
    String word = unit.toLowerCase(Locale.ROOT);
    String single =
        word.length() > 2 && word.endsWith("s") ? word.substring(0, word.length() - 1) : word;
    // A capital M is not accepted for minutes, because many people read it as months.
    Long factor = UNITS.get(unit.equals("M") ? unit : WORDS.getOrDefault(single, word));
    if (factor == null) {
      throw new IllegalArgumentException(
          "has the unknown unit \"" + unit + "\"; the units are ms, s, m, h and d");
    }
    return new BigDecimal(number).multiply(BigDecimal.valueOf(factor));
  }

  private static int skip(String text, int from, boolean number) {
    int at = from;
    while (at < text.length() && number == isNumber(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isNumber(char c) {
    return (c >= '0' && c <= '9') || c == '.';
  }
}
