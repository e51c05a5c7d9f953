package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The revision that a recorder has stored, and the revision that other threads are waiting for.
 * Safe for several threads.
 */
public final class RecorderReach {
  private volatile long wanted;
  private long stored;
  private volatile LongConsumer listener = revision -> {};

  /** Sets the listener that receives the revision that the store is known to reach. */
  public void onStored(LongConsumer next) {
    listener = next;
  }

  void want(long revision) {
    wanted = revision;
  }

  /** Returns a revision that is to be stored without delay. */
  long wanted() {
    return wanted;
  }

  synchronized void reached(long revision) {
    stored = revision;
    notifyAll();
    if (revision > 0) {
      listener.accept(revision);
    }
  }

  /** Returns the last revision that the recorder has stored; 0 while it is not recording. */
  public synchronized long stored() {
    return stored;
  }

  /**
   * Asks the recorder to store a revision immediately, and waits up to the given time for that.
   * Stops waiting if the recorder is not recording.
   */
  public synchronized void await(long revision, Duration time) throws InterruptedException {
    want(revision);
    long end = System.nanoTime() + time.toNanos();
    while (stored > 0 && stored < revision && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }
}
