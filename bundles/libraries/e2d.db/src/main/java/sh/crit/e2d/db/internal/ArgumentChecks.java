package sh.crit.e2d.db.internal;

import java.time.Duration;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;

/** Checks arguments, so that a null is reported by the method to which it was passed. */
public final class ArgumentChecks {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  private ArgumentChecks() {}

  /**
   * Returns the value.
   *
   * @param subject the type, table or method that received it
   * @param what the expected argument, for example "a filter"
   * @throws E2dbException if it is null
   */
  public static <T> T notNull(T value, Reason reason, String subject, String what) {
    if (value == null) {
      throw new E2dbException(reason, subject, "the argument is null; pass " + what);
    }
    return value;
  }

  /**
   * Returns the deadline of a wait, as a {@link System#nanoTime} value. A wait is capped at a
   * century.
   *
   * @param subject the method that received the wait
   * @throws E2dbException BAD_QUERY if it is null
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
