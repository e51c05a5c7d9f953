package sh.crit.e2d.db.internal;

import java.time.Duration;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/** Checks arguments, so that a null is reported by the method to which it was passed. */
public final class ArgumentChecks {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  private ArgumentChecks() {}

  /**
   * Returns the value if it is not null.
   *
   * @param subject the type, table or method that received the value
   * @param what the expected argument, for example "a filter"
   * @throws E2dbException if the value is null
   */
  public static <T> T notNull(T value, Reason reason, String subject, String what) {
    if (value == null) {
      throw new E2dbException(reason, subject, "the argument is null; pass " + what);
    }
    return value;
  }

  /**
   * Converts a timeout to a {@link System#nanoTime} deadline, at most a century away.
   *
   * @param subject the method that received the timeout
   * @throws E2dbException BAD_QUERY if the timeout is null
   */
  public static long end(Duration wait, String subject) {
    Duration asked = notNullInQuery(wait, subject, "the time to wait");
    return System.nanoTime() + (asked.compareTo(CENTURY) < 0 ? asked : CENTURY).toNanos();
  }

  /** Like {@link #notNull}, but throws BAD_QUERY. */
  public static <T> T notNullInQuery(T value, String subject, String what) {
    return notNull(value, Reason.BAD_QUERY, subject, what);
  }
}
