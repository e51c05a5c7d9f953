package sh.crit.e2d.ownership.record;

import java.time.Duration;

/**
 * Determines when a cluster has had enough time to answer a question that was written to a backup
 * store. Only the local clock is used, and a slow store extends the time. Not thread-safe.
 */
public final class StoreQuestion {
  /** The time to answer is extended by the duration of the slowest read, times this factor. */
  private static final int CALLS = 4;

  private final long askedNanos;
  private long readNanos;
  private long slowest;

  /** Starts timing a question that was stored at the given time of a monotonic clock. */
  public StoreQuestion(long askedNanos) {
    this.askedNanos = askedNanos;
    this.readNanos = askedNanos;
  }

  /** Records a read of the store that has found no answer. */
  public void unanswered(long begunNanos, long endedNanos) {
    readNanos = begunNanos;
    slowest = Math.max(slowest, endedNanos - begunNanos);
  }

  /**
   * Whether the last read that found no answer began after the given time to answer had elapsed.
   */
  public boolean isUnresponsiveFor(Duration time) {
    return readNanos - askedNanos >= time.toNanos() + CALLS * slowest;
  }
}
