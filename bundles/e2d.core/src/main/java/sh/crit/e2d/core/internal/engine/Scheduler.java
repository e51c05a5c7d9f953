package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Time and threads for the engine, injected so that a simulator can control them.
 *
 * <p>Everything passed to {@link #execute}, {@link #after} and the {@code then} of {@link #call}
 * runs one at a time on the decision thread.
 */
public interface Scheduler {
  /** The monotonic clock. */
  long nanos();

  /** The wall clock, for messages and for expiry times in a backup. No decision depends on it. */
  Instant wallClock();

  /** Runs a task on the decision thread. */
  void execute(Runnable task);

  /** Runs a task on the decision thread after a delay. */
  void after(Duration delay, Runnable task);

  /**
   * Runs blocking work on another thread, and then handles its result on the decision thread. If
   * this method throws, for example on a full heap, the work does not run. So a caller must record
   * that it awaits a result only after this method has returned.
   *
   * @param name for thread names and logs
   * @param work may block and throw
   * @param then receives the result; never called if the scheduler is closed first
   */
  <T> void call(String name, Callable<T> work, Consumer<Result<T>> then);

  /**
   * Like {@code call}, for work whose duration does not depend on the size of the database. If the
   * work hangs for minutes, it is reported and interrupted.
   */
  <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then);

  /**
   * The result of a call. Exactly one of the two is not null.
   *
   * @param value what the work returned
   * @param failure what it threw
   */
  record Result<T>(T value, Exception failure) {
    public boolean ok() {
      return failure == null;
    }
  }
}
