package sh.crit.e2d.snapshot.internal.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Repeats a call to one store on another thread, so that a store that hangs delays no call to the
 * other. One call runs at a time. After a failure, the store counts as failing until a call
 * succeeds. Thread-safe.
 */
public final class StoreLane<T> {
  /**
   * A call fails if it makes no progress for this long. It goes on, and its result still counts.
   */
  private static final Duration STALLED = Duration.ofSeconds(25);

  /** How long a result that nobody has taken stays valid. */
  private static final Duration KEPT = Duration.ofSeconds(30);

  private static final Duration LOOK = Duration.ofSeconds(1);

  private final String url;
  private final Executor threads;
  private final Supplier<Duration> clock;
  private final LongSupplier progress;
  private Object subject = "";
  private boolean running;
  private long lastProgress;
  private Duration moved = Duration.ZERO;
  private Optional<T> result = Optional.empty();
  private Optional<E2dException> failure = Optional.empty();

  /**
   * @param clock a monotonic clock
   * @param progress a number that changes while the store answers
   */
  public StoreLane(String url, Executor threads, Supplier<Duration> clock, LongSupplier progress) {
    this.url = url;
    this.threads = threads;
    this.clock = clock;
    this.progress = progress;
  }

  /**
   * Starts the call, unless one is running, or an earlier one has left its result.
   *
   * @param about equal for calls whose results are interchangeable
   */
  public synchronized void begin(Object about, Failures.Attempt<T> call) {
    if (running || (result.isPresent() && about.equals(subject) && !isOver(KEPT))) {
      return;
    }
    subject = about;
    result = Optional.empty();
    moved = clock.get();
    threads.execute(() -> run(call));
    running = true;
  }

  private void run(Failures.Attempt<T> call) {
    Optional<T> value = Optional.empty();
    Optional<E2dException> why =
        Optional.of(failed(ErrorCode.FAILED, "has failed; the log has the details"));
    try {
      value = Optional.of(call.run());
      why = Optional.empty();
    } catch (E2dException e) {
      why = Optional.of(e);
    } finally {
      end(value, why);
    }
  }

  private synchronized void end(Optional<T> value, Optional<E2dException> why) {
    running = false;
    result = value;
    failure = why;
    moved = clock.get();
    notifyAll();
  }

  /**
   * Waits for the result, but for a failing store only briefly.
   *
   * @return empty if the call is still at work at the deadline, or was about something else
   * @throws E2dException if the store is failing
   */
  public synchronized Optional<T> await(Object about, Duration deadline) throws E2dException {
    try {
      while (running && clock.get().compareTo(deadline) < 0) {
        wait(LOOK.toMillis());
        noteProgress();
        if (failure.isPresent()) {
          break;
        }
      }
    } catch (InterruptedException e) {
      throw Failures.interrupted("snapshot.store", url, url + ": interrupted", e);
    }
    noteProgress();
    if (failure.isPresent()) {
      throw failure.get();
    }
    return result.filter(any -> about.equals(subject));
  }

  private void noteProgress() {
    long now = progress.getAsLong();
    moved = running && now != lastProgress ? clock.get() : moved;
    lastProgress = now;
    if (running && failure.isEmpty() && isOver(STALLED)) {
      failure = Optional.of(failed(ErrorCode.UNREACHABLE, "does not answer"));
    }
  }

  /** Makes the next {@link #begin} start a new call. */
  public synchronized void discardResult() {
    result = Optional.empty();
  }

  public synchronized Optional<E2dException> failure() {
    return failure;
  }

  private boolean isOver(Duration time) {
    return clock.get().minus(moved).compareTo(time) > 0;
  }

  private E2dException failed(ErrorCode code, String what) {
    return Failures.about(code, "snapshot.store", url, what);
  }
}
