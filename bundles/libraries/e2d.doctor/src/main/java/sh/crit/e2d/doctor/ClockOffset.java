package sh.crit.e2d.doctor;

import java.util.concurrent.TimeUnit;

/** The bounds of how far another clock is ahead, in milliseconds; negative if it is behind. */
public record ClockOffset(long least, long most) {
  /**
   * Compares the time in an answer that has just arrived. It may have been read at any moment since
   * the question.
   *
   * @param askedNanos when the question was sent, by {@link System#nanoTime}
   */
  public static ClockOffset of(long otherMillis, long askedNanos) {
    long least = otherMillis - System.currentTimeMillis();
    // Both clocks and the duration are cut to whole milliseconds.
    return new ClockOffset(
        least - 1, least + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos) + 2);
  }

  /** The part of the offset that no delay explains. */
  public long certain() {
    return least > 0 ? least : Math.min(most, 0);
  }

  /** The largest difference that the clocks may have, without a sign. */
  long possible() {
    return Math.max(Math.abs(least), Math.abs(most));
  }
}
