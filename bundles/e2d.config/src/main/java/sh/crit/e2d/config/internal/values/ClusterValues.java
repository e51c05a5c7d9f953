package sh.crit.e2d.config.internal.values;

import java.time.Duration;
import java.util.Locale;
import sh.crit.e2d.config.Configuration.Recovery;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.MessageText;

/** Reads the keys of the section {@code cluster}. */
public final class ClusterValues {
  private ClusterValues() {}

  public static int size(String text) {
    if (!MessageText.isDigits(text)) {
      throw new IllegalArgumentException("is not a whole number; use 1, 3, 5 or 7");
    }
    return switch (text) {
      case "1", "3", "5", "7" -> Integer.parseInt(text);
      default ->
          throw new IllegalArgumentException("is not a size for a cluster; use 1, 3, 5 or 7");
    };
  }

  public static Recovery recovery(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "automatic" -> Recovery.AUTOMATIC;
      case "manual" -> Recovery.MANUAL;
      default ->
          throw new IllegalArgumentException("is not a recovery mode; write automatic or manual");
    };
  }

  public static String healing(String text) {
    String mode = text.toLowerCase(Locale.ROOT);
    if (!mode.equals("automatic") && !mode.equals("manual")) {
      throw new IllegalArgumentException("is not a healing mode; write automatic or manual");
    }
    return mode;
  }

  /** The timeout is not less than the interval. A default gives way to a value that was set. */
  static void fitHealthChecks(ValueParser values) {
    Duration interval = values.get(Keys.HEALTH_CHECK_INTERVAL);
    Duration timeout = values.get(Keys.HEALTH_CHECK_TIMEOUT);
    if (timeout.compareTo(interval) >= 0) {
      return;
    }
    if (!values.given(Keys.HEALTH_CHECK_INTERVAL)) {
      values.resolve(Keys.HEALTH_CHECK_INTERVAL, timeout);
    } else if (!values.given(Keys.HEALTH_CHECK_TIMEOUT)) {
      values.resolve(Keys.HEALTH_CHECK_TIMEOUT, interval);
    } else if (values.isValid(Keys.HEALTH_CHECK_INTERVAL)
        && values.isValid(Keys.HEALTH_CHECK_TIMEOUT)) {
      values.refuse(
          Keys.HEALTH_CHECK_TIMEOUT,
          GoDuration.format(timeout)
              + " is less than "
              + values.problems().nameOf(Keys.HEALTH_CHECK_INTERVAL)
              + ", "
              + GoDuration.format(interval)
              + "; write at least that");
    }
  }
}
