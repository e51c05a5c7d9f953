package sh.crit.e2d.doctor;

import java.util.concurrent.TimeUnit;

/**
 * Bounds on how far another clock is ahead of the local clock, in milliseconds. They are negative
 * if the other clock is behind.
 */
public record ClockOffset(long least, long most) {
  /**
   * Computes the offset from the time in a response that has just arrived. The other clock may have
   * been read at any moment since the request was sent.
   *
   * @param askedNanos when the request was sent, by {@link System#nanoTime}
   */
  public static ClockOffset of(long otherMillis, long askedNanos) {
    long least = otherMillis - System.currentTimeMillis();
    // Widen the bounds, because both clocks and the duration are truncated to whole milliseconds.
    return new ClockOffset(
        least - 1, least + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos) + 2);
  }

  /** The part of the offset that network delay cannot explain. */
  public long certain() {
    return least > 0 ? least : Math.min(most, 0);
  }

  /** The largest possible absolute difference between the clocks. */
  long possible() {
    return Math.max(Math.abs(least), Math.abs(most));
  }
}
