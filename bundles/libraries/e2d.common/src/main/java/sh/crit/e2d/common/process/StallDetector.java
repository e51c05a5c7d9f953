package sh.crit.e2d.common.process;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Detects when another process has stopped making progress. Used by one thread at a time. */
public final class StallDetector {
  /**
   * The minimum increase that counts as progress, because even a waiting process writes its log and
   * allocates some memory.
   */
  private static final long MIN_BYTES = 16 << 20;

  private final Duration limit;
  private final LongSupplier nanos;
  private final LongSupplier work;
  private long done;
  private long since;

  /**
   * Starts watching.
   *
   * @param limit how long the process may go without progress
   * @param nanos a monotonic clock
   * @param work returns the bytes processed so far; only a new maximum counts as progress
   */
  public StallDetector(Duration limit, LongSupplier nanos, LongSupplier work) {
    this.limit = limit;
    this.nanos = nanos;
    this.work = work;
    this.done = work.getAsLong();
    this.since = nanos.getAsLong();
  }

  /** Whether there was no progress within the limit. */
  public boolean isStalled() {
    long now = work.getAsLong();
    if (now - done >= MIN_BYTES) {
      done = now;
      since = nanos.getAsLong();
    }
    return nanos.getAsLong() - since >= limit.toNanos();
  }
}
