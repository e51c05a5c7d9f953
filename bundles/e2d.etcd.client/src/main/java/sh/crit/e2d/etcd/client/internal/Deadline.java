package sh.crit.e2d.etcd.client.internal;

import java.time.Duration;

/**
 * The common deadline of several calls.
 *
 * @param endNanos on the clock of {@link System#nanoTime}
 */
public record Deadline(long endNanos) {
  public static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** Returns the remaining time, at least 1, so that it can be used as a timeout. */
  long leftNanos() {
    return Math.max(1, endNanos - System.nanoTime());
  }

  boolean hasPassed() {
    return endNanos - System.nanoTime() <= 0;
  }

  /** Returns the share of the remaining time for the first of this many attempts. */
  Deadline share(int attempts) {
    return new Deadline(System.nanoTime() + leftNanos() / attempts);
  }
}
