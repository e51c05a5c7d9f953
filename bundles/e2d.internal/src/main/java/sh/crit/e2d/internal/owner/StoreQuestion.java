package sh.crit.e2d.internal.owner;

import java.time.Duration;

/**
 * Determines when a cluster that was asked through a store has had enough time to answer. No clocks
 * are compared, and a slow store extends that time. One thread at a time.
 */
public final class StoreQuestion {
  /** The time to answer is extended by this many times the slowest read of the store. */
  private static final int CALLS = 4;

  private final long askedNanos;
  private long readNanos;
  private long slowest;

  /** For a question that has been in the store since this time of a monotonic clock. */
  public StoreQuestion(long askedNanos) {
    this.askedNanos = askedNanos;
    this.readNanos = askedNanos;
  }

  /** Records a read of the store that has found no answer. */
  public void unanswered(long begunNanos, long endedNanos) {
    readNanos = begunNanos;
    slowest = Math.max(slowest, endedNanos - begunNanos);
  }

  /** Whether the last read without an answer began after the time to answer was over. */
  public boolean isUnresponsiveFor(Duration time) {
    return readNanos - askedNanos >= time.toNanos() + CALLS * slowest;
  }
}
