package sh.crit.e2d.itests.harness;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Repeats an action on a thread of its own, until it is closed. */
public final class Repeater implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private volatile RuntimeException failure;

  /** Begins at once, and pauses between two runs. */
  public Repeater(Duration pause, Runnable action) {
    this(Duration.ZERO, pause, action);
  }

  /** Begins after a delay. */
  public Repeater(Duration delay, Duration pause, Runnable action) {
    Runnable guarded =
        () -> {
          try {
            action.run();
          } catch (RuntimeException e) {
            failure = e;
            throw e;
          }
        };
    var _ =
        thread.scheduleWithFixedDelay(
            guarded, delay.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Waits for the run that is under way.
   *
   * @throws IllegalStateException if the action has failed, and so has not been repeated
   */
  @Override
  public void close() {
    thread.shutdown();
    Waits.until("the end of a repeated action", this::endsSoon);
    if (failure != null) {
      throw new IllegalStateException("a repeated action has failed: " + failure, failure);
    }
  }

  private boolean endsSoon() {
    try {
      return thread.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
