package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Provides the engine's clocks and threads. It is injected so that a simulator can control them.
 *
 * <p>The tasks of {@link #execute} and {@link #after}, and the callbacks of {@link #call}, run one
 * at a time on a single thread, the decision thread.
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
   * this method throws, for example on a full heap, the work does not run. A caller must therefore
   * record the work as pending only after this method has returned.
   *
   * @param name a label for thread names and logs
   * @param work the work, which may block and throw
   * @param then receives the result; never called if the scheduler is closed first
   */
  <T> void call(String name, Callable<T> work, Consumer<Result<T>> then);

  /**
   * Like {@code call}, for work whose duration does not depend on the size of the database. If the
   * work hangs for minutes, it is reported and interrupted.
   */
  <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then);

  /**
   * The result of a call. Exactly one of its two components is non-null.
   *
   * @param value what the work returned
   * @param failure what the work threw
   */
  record Result<T>(T value, Exception failure) {
    public boolean ok() {
      return failure == null;
    }
  }
}
