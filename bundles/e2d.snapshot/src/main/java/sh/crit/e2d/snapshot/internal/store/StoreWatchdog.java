package sh.crit.e2d.snapshot.internal.store;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Runs work on the backup store in such a way that another thread can interrupt the work when it
 * stalls. Only one piece of work may run at a time.
 */
public final class StoreWatchdog {
  private final KnownStore known;
  private final Timing timing;
  private Optional<Thread> thread = Optional.empty();
  private boolean interrupted;
  private volatile Duration lastProgress = Duration.ZERO;

  public StoreWatchdog(KnownStore known, Timing timing) {
    this.known = known;
    this.timing = timing;
  }

  /** Opens the store. Its responses and transferred bytes are recorded as progress. */
  public Catalog open() throws E2dException {
    return known.open(this::recordProgress);
  }

  /**
   * Records progress.
   *
   * @param silence how much longer than usual it may take until progress is recorded again
   */
  public void recordProgress(Duration silence) {
    lastProgress = timing.elapsed().plus(silence);
  }

  public interface Work<T, E extends Exception> {
    T run() throws E;
  }

  public <T, E extends Exception> T watch(Work<T, E> work) throws E {
    recordProgress(Duration.ZERO);
    synchronized (this) {
      thread = Optional.of(Thread.currentThread());
    }
    try {
      return work.run();
    } finally {
      end();
    }
  }

  /** Clears the watchdog's interrupt, so that it does not affect what the thread does next. */
  private synchronized void end() {
    thread = Optional.empty();
    if (interrupted) {
      interrupted = false;
      Thread.interrupted();
    }
  }

  /** Whether the running work was interrupted for lack of progress. */
  public synchronized boolean wasInterrupted() {
    return interrupted;
  }

  /** Whether work is running, and has made no progress for longer than the given time. */
  public synchronized boolean isUnresponsive(Duration time) {
    return thread.isPresent() && timing.elapsed().minus(lastProgress).compareTo(time) > 0;
  }

  public synchronized void interruptIfUnresponsive(Duration time) {
    if (isUnresponsive(time)) {
      interrupted = true;
      thread.orElseThrow().interrupt();
    }
  }
}
