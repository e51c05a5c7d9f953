package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.files.DaemonThreads;

/** Real time and real threads: one decision thread, and a few for blocking work. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadScheduler.class);

  private final ScheduledExecutorService decisions;
  private final ExecutorService workers;
  private final CountDownLatch closed = new CountDownLatch(1);

  public ThreadScheduler() {
    ScheduledThreadPoolExecutor single =
        new ScheduledThreadPoolExecutor(1, DaemonThreads.named("e2d-engine"));
    single.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    decisions = single;
    // Each caller waits for its answer before it calls again, which bounds the number of threads.
    workers = Executors.newCachedThreadPool(DaemonThreads.named("e2d-work"));
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant wallClock() {
    return Instant.now();
  }

  @Override
  public void execute(Runnable task) {
    submit(decisions, guarded(task));
  }

  @Override
  public void after(Duration delay, Runnable task) {
    try {
      Future<?> unused = decisions.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("closed before a delayed task");
    }
  }

  @Override
  public <T> void call(String name, Callable<T> work, Consumer<Result<T>> then) {
    submit(
        workers,
        () -> {
          Result<T> result = perform(name, work);
          execute(() -> then.accept(result));
        });
  }

  /**
   * Repeats blocking work until {@link #close}, each time after a pause, also after a failure. It
   * keeps its thread, so that the decision thread is not woken before and after each turn.
   */
  public void repeat(String name, Duration pause, Runnable work) {
    submit(
        workers,
        () -> {
          while (isOpenAfter(pause)) {
            Result<Object> unused = perform(name, Executors.callable(work));
          }
        });
  }

  private boolean isOpenAfter(Duration pause) {
    try {
      return !closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      // Work may leave its thread interrupted.
      return closed.getCount() > 0;
    }
  }

  private static <T> Result<T> perform(String name, Callable<T> work) {
    try {
      return new Result<>(work.call(), null);
    } catch (Exception e) {
      LOG.debug("{} failed", name, e);
      return new Result<>(null, e);
    } catch (Error e) {
      // For example, a bundle that is being replaced, or an answer too large for the heap. The
      // caller must get the failure, or it would wait forever.
      LOG.error("{} failed", name, e);
      return new Result<>(null, new IllegalStateException(e));
    }
  }

  /** A bug in one task must not end the loop. */
  private static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.error("a task of the decision loop failed", e);
      }
    };
  }

  private static void submit(ExecutorService to, Runnable task) {
    try {
      to.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("closed before a task");
    }
  }

  /** Drops all tasks that have not run yet. */
  @Override
  public void close() {
    closed.countDown();
    decisions.shutdownNow();
    workers.shutdownNow();
  }
}
