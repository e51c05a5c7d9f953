package sh.crit.e2d.common.text;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats sizes, durations and times for people, in one consistent style. */
public final class HumanText {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  /**
   * Matches a timestamp with fractional seconds. The first group matches etcd keys and command
   * arguments instead, so that they are left unchanged.
   */
  private static final Pattern FRACTION =
      Pattern.compile(
          "(«[^»]*»|(?:--[\\w-]+|key|prefix) \\S+)|([ (][\\d-]{10}T[\\d:]{8})\\.\\d+(Z)");

  private HumanText() {}

  /** For example {@code 512 B} or {@code 20.0 KiB}. */
  public static String size(long bytes) {
    int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
    double amount = Math.scalb((double) bytes, -10 * unit);
    return bytes < 1024
        ? bytes + " B"
        : String.format(Locale.ROOT, "%.1f %s", amount, UNITS.get(unit));
  }

  /** A number with its noun, such as {@code 1 voter} or {@code 3 voters}. */
  public static String count(long number, String noun) {
    return count(number, noun, noun + "s");
  }

  /** Formats a number with the given singular or plural: {@code 1 node is}, {@code 3 nodes are}. */
  public static String count(long number, String one, String several) {
    return number + " " + (number == 1 ? one : several);
  }

  /** Formats a number of keys with grouped digits, as in {@code 12,000 keys}. */
  public static String keys(long count) {
    return String.format(Locale.ROOT, count == 1 ? "%,d key" : "%,d keys", count);
  }

  /** Rounds down to one unit, such as {@code 42 ms}, {@code 90 s}, {@code 36 h}, {@code 3 days}. */
  public static String duration(Duration time) {
    if (time.toHours() >= 2) {
      return time.toDays() >= 2 ? time.toDays() + " days" : time.toHours() + " h";
    } else if (time.toMinutes() >= 2) {
      return time.toMinutes() + " min";
    }
    return time.toSeconds() != 0 || time.isZero()
        ? time.toSeconds() + " s"
        : time.toMillis() + " ms";
  }

  public static String seconds(long seconds) {
    return duration(Duration.ofSeconds(seconds));
  }

  public static String millis(long millis) {
    return duration(Duration.ofMillis(millis));
  }

  /** Formats a time in UTC and to the second, a format that e2d's commands accept. */
  public static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Formats the time with its age. Do not use this in a text that is hashed or compared. */
  public static String time(Instant time, Instant now) {
    long age = now.getEpochSecond() - time.getEpochSecond();
    // Tolerate one second in the future, because the caller may have read "time" just after "now".
    return time(time)
        + (age < -1 ? " (in " + seconds(-age) + ")" : " (" + seconds(Math.max(0, age)) + " ago)");
  }

  /** Removes the fractions of a second from the times in a sentence. */
  public static String withoutFractions(String text) {
    return FRACTION.matcher(text).replaceAll("$1$2$3");
  }
}
