package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** How far a recorder has come, and how far others want it to be. Safe for several threads. */
public final class RecorderReach {
  private volatile long wanted;
  private long stored;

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
  }

  /** Returns the last revision that it has stored; 0 while it does not record. */
  public synchronized long stored() {
    return stored;
  }

  /** Has it store a revision now, and waits at most that long for it, while it records. */
  public synchronized void await(long revision, Duration time) throws InterruptedException {
    want(revision);
    long end = System.nanoTime() + time.toNanos();
    while (stored > 0 && stored < revision && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }
}
