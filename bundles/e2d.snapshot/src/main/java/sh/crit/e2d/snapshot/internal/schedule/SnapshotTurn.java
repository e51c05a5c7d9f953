package sh.crit.e2d.snapshot.internal.schedule;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lets a node's stores read one snapshot from etcd at a time. Thread-safe. */
public final class SnapshotTurn {
  private final Semaphore free = new Semaphore(1, true);

  /** Waits for the turn, and returns an action that ends it. The action may run repeatedly. */
  public Runnable take() throws InterruptedException {
    free.acquire();
    AtomicBoolean ended = new AtomicBoolean();
    return () -> {
      if (ended.compareAndSet(false, true)) {
        free.release();
      }
    };
  }

  public boolean isAwaited() {
    return free.hasQueuedThreads();
  }
}
