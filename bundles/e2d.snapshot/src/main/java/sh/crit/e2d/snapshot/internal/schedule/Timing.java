package sh.crit.e2d.snapshot.internal.schedule;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;

/** Provides the clocks and runs delayed tasks, so that tests can replace both. */
public interface Timing extends InstantSource {
  /** Returns monotonic time, which is not affected by changes of the wall clock. */
  Duration elapsed();

  /**
   * Runs a task on another thread after a delay, unless this object is closed first. Exceptions
   * from the task are lost, so the task should run through a {@link
   * sh.crit.e2d.internal.runtime.Loop}, which logs them.
   */
  void after(Duration delay, Runnable task);

  /** Runs a task once after a delay, and logs its failure under the given name. */
  default void once(Duration delay, String name, Runnable task) {
    after(
        delay,
        () -> Loop.once(name, Loop.UNLIMITED, LoggerFactory.getLogger(Timing.class)::error, task));
  }

  /** Waits on the calling thread. */
  default void pause(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }
}
