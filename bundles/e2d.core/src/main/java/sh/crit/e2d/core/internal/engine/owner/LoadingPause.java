package sh.crit.e2d.core.internal.engine.owner;

import java.time.Duration;
import java.util.function.LongSupplier;
import sh.crit.e2d.core.internal.engine.Scheduler;

/**
 * Pauses a timeout while the JVM loads classes. Under a CPU limit, loading a cloud's client library
 * takes minutes. If the timeout expired meanwhile, the node could start its old cluster without
 * knowing whether another cluster has replaced it. Used on the decision thread only.
 */
public final class LoadingPause {
  /**
   * The longest total pause, so that a plugin that keeps loading classes cannot delay a start
   * forever.
   */
  private static final Duration LONGEST = Duration.ofMinutes(10);

  private final Scheduler scheduler;
  private final LongSupplier loadedClasses;
  private long classes;
  private long countedNanos;
  private long pausedNanos;

  public LoadingPause(Scheduler scheduler, LongSupplier loadedClasses) {
    this.scheduler = scheduler;
    this.loadedClasses = loadedClasses;
  }

  /** To be called when the timeout begins. */
  public void restart() {
    countedNanos = scheduler.nanos();
    pausedNanos = 0;
  }

  /**
   * Returns how many nanoseconds to add to the timeout for class loading since the last call.
   *
   * @param pending whether the node is waiting for an answer that class loading may delay
   */
  public long take(boolean pending) {
    long now = scheduler.nanos();
    long elapsed = now - countedNanos;
    countedNanos = now;
    if (!pending) {
      return 0;
    }
    long before = classes;
    classes = loadedClasses.getAsLong();
    long pause = classes == before ? 0 : Math.min(elapsed, LONGEST.toNanos() - pausedNanos);
    pausedNanos += pause;
    return pause;
  }
}
