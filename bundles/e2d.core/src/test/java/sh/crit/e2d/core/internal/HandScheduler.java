package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.operation.OperationWait;

/** Runs tasks on the calling thread, and advances time, only when the test says so. */
public final class HandScheduler implements Scheduler, OperationWait {
  public static final long NOW = TimeUnit.HOURS.toNanos(1);

  /** The delays of the tasks that were scheduled for later. They never run. */
  public final List<Duration> delays = new ArrayList<>();

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private long now = NOW;
  private long busyUntil;

  /** What happens while an operation waits. */
  Runnable duringPause = () -> {};

  /** Advances the time. Delayed tasks still do not run. */
  public void pass(Duration time) {
    now += time.toNanos();
  }

  /** What an operation waits for is not done before this time has passed. */
  public void beBusyFor(Duration time) {
    busyUntil = now + time.toNanos();
  }

  /** Runs tasks until only delayed ones are left. */
  public void run() {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public Instant wallClock() {
    return Instant.EPOCH;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void after(Duration delay, Runnable task) {
    delays.add(delay);
  }

  @Override
  public <T> void call(String name, Callable<T> work, Consumer<Result<T>> then) {
    tasks.add(() -> then.accept(result(work)));
  }

  private static <T> Result<T> result(Callable<T> work) {
    try {
      return new Result<>(work.call(), null);
    } catch (Exception e) {
      return new Result<>(null, e);
    }
  }

  @Override
  public void await(CompletableFuture<Void> done, long seconds)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (now >= busyUntil) {
      run();
    }
    if (!done.isDone()) {
      pass(Duration.ofSeconds(seconds));
    }
    done.get(0, TimeUnit.SECONDS);
  }

  @Override
  public void pause(long millis) {
    pass(Duration.ofMillis(millis));
    duringPause.run();
    run();
  }

  @Override
  public <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then) {
    call(name, work, then);
  }
}
