package sh.crit.e2d.common.concurrent;

import java.time.Duration;

/**
 * An exponential backoff: the pause between attempts doubles with each failure, up to a maximum.
 */
public record Backoff(Duration first, Duration max) {
  private static final int MAX_DOUBLINGS = 20;

  /** Returns the pause after this many consecutive failures. */
  public Duration after(int failures) {
    Duration pause = first.multipliedBy(1L << Math.min(Math.max(failures - 1, 0), MAX_DOUBLINGS));
    return pause.compareTo(max) < 0 ? pause : max;
  }
}
