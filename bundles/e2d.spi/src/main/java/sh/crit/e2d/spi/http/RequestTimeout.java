package sh.crit.e2d.spi.http;

import java.time.Duration;

/** The two time limits of a request: a timeout for making no progress, and an overall deadline. */
final class RequestTimeout {
  private final long timeoutNanos;
  private final long endNanos;
  private volatile long movedNanos = System.nanoTime();

  /**
   * @param timeout the maximum time without progress
   * @param deadline the time limit for the whole request
   */
  RequestTimeout(Duration timeout, Duration deadline) {
    this.timeoutNanos = timeout.toNanos();
    this.endNanos = movedNanos + deadline.toNanos();
  }

  void moved() {
    movedNanos = System.nanoTime();
  }

  /** The time until the nearer limit; zero or negative once that limit is reached. */
  long leftNanos() {
    long now = System.nanoTime();
    return Math.min(timeoutNanos - (now - movedNanos), endNanos - now);
  }
}
