package sh.crit.e2d.snapshot.internal.schedule;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;

/** Clock and threads, which tests replace. */
public interface Timing extends InstantSource {
  /** Returns monotonic time, which is not affected by changes of the wall clock. */
  Duration elapsed();

  /**
   * Runs a task on another thread after a delay, unless this object is closed first. Exceptions
   * from the task are lost, so it should be the turn of a {@link
   * sh.crit.e2d.internal.runtime.Loop}.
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
