package sh.crit.e2d.config.internal.values;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts user-friendly values of etcd flags to etcd's notation. etcd takes sizes in bytes and
 * some durations in milliseconds, and accepts only {@code true} and {@code false} as booleans.
 */
final class FlagValue {
  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) *([kmgt])(i?)b?");
  private static final String UNITS = "kmgt";
  private static final int DECIMAL = 1000;
  private static final int BINARY = 1024;
  private static final Set<String> MILLISECONDS = Set.of("heartbeat-interval", "election-timeout");

  /** Flags that take a duration in Go's notation, which has no unit for days. */
  private static final Set<String> TIMES =
      Set.of(
          "auto-compaction-retention",
          "corrupt-check-time",
          "grpc-keepalive-interval",
          "grpc-keepalive-min-time",
          "grpc-keepalive-timeout");

  private FlagValue() {}

  /**
   * Returns the value to pass to etcd. An unrecognized value is left as it is, for etcd to
   * validate.
   */
  static String of(String flag, String written) {
    String text = written.toLowerCase(Locale.ROOT);
    if (flag.endsWith("-bytes")) {
      return bytes(text);
    }
    if (MILLISECONDS.contains(flag) && text.matches("\\d+(\\.\\d+)? *[a-z]+")) {
      return Long.toString(GoDuration.parse(written).toMillis());
    }
    if (TIMES.contains(flag) && Set.of("off", "no", "false").contains(text)) {
      return "0";
    }
    if (TIMES.contains(flag) && text.matches("\\d.*[a-z]")) {
      return duration(text, written);
    }
    return switch (text) {
      case "yes", "on" -> "true";
      case "no", "off" -> "false";
      default -> written;
    };
  }

  private static String duration(String text, String written) {
    try {
      return GoDuration.format(GoDuration.parse(text));
    } catch (IllegalArgumentException e) {
      return written;
    }
  }

  private static String bytes(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return text;
    }
    int base = size.group(3).isEmpty() ? DECIMAL : BINARY;
    int power = UNITS.indexOf(size.group(2)) + 1;
    return new BigDecimal(size.group(1))
        .multiply(BigDecimal.valueOf(base).pow(power))
        .toBigInteger()
        .toString();
  }
}
