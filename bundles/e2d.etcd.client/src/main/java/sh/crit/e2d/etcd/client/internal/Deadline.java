package sh.crit.e2d.etcd.client.internal;

import java.time.Duration;

/**
 * A deadline that several calls share.
 *
 * @param endNanos the deadline as a value of {@link System#nanoTime}
 */
public record Deadline(long endNanos) {
  public static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** Returns the remaining nanoseconds, at least 1, so that the result can be used as a timeout. */
  long leftNanos() {
    return Math.max(1, endNanos - System.nanoTime());
  }

  boolean hasPassed() {
    return endNanos - System.nanoTime() <= 0;
  }

  /**
   * Divides the remaining time equally among the attempts, and returns the first one's deadline.
   */
  Deadline share(int attempts) {
    return new Deadline(System.nanoTime() + leftNanos() / attempts);
  }
}
