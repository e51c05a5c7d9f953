package sh.crit.e2d.spi.http;

import java.time.Duration;

/** The time limit of a request: a timeout without progress, and a deadline. */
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

  /** The remaining time; not positive when it is over. */
  long leftNanos() {
    long now = System.nanoTime();
    return Math.min(timeoutNanos - (now - movedNanos), endNanos - now);
  }
}
