package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.internal.runtime.Loop;

/** The production scheduler, with one decision thread and a pool for blocking work. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadScheduler.class);
  private static final Duration WITHOUT_THREAD = Duration.ofSeconds(1);

  /** The timeout of {@code callBrief}. It far exceeds the deadlines of the work's requests. */
  private static final Duration BRIEF_CALL = Duration.ofMinutes(5);

  private final Exception outOfMemory = new IllegalStateException("the heap was full");

  private final ScheduledExecutorService decisions = Loop.scheduler("e2d-engine", 1);

  /** The pool needs no limit, because each caller waits for its result before it calls again. */
  private final ExecutorService workers =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-work"));

  private final Loop deciding = new Loop("the decision loop", Loop.BRIEF, LOG::error);
  private final List<Loop> repeated = new CopyOnWriteArrayList<>();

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
    after(Duration.ZERO, task);
  }

  @Override
  public void after(Duration delay, Runnable task) {
    Loop.schedule(decisions, delay, () -> deciding.turn(task));
  }

  @Override
  public <T> void call(String name, Callable<T> work, Consumer<Result<T>> then) {
    call(name, Loop.LASTING, work, then);
  }

  @Override
  public <T> void callBrief(String name, Callable<T> work, Consumer<Result<T>> then) {
    call(name, BRIEF_CALL, work, then);
  }

  <T> void call(String name, Duration timeout, Callable<T> work, Consumer<Result<T>> then) {
    try {
      submit(answering(name, timeout, work, then));
    } catch (OutOfMemoryError e) {
      // No thread could be started. Retry later, because the caller is waiting for a result.
      LOG.error("no thread for {}; it will be tried again", name, e);
      after(WITHOUT_THREAD, () -> call(name, timeout, work, then));
    }
  }

  /**
   * Wraps the work so that its caller always gets a result. The fallback result and the callback
   * are allocated in advance, because the heap may be full when the work ends.
   */
  private <T> Runnable answering(
      String name, Duration timeout, Callable<T> work, Consumer<Result<T>> then) {
    AtomicReference<Result<T>> result = new AtomicReference<>(new Result<>(null, outOfMemory));
    Runnable answer = () -> execute(() -> then.accept(result.get()));
    return () -> {
      try {
        Loop.once(
            "a task of the decision loop (" + name + ")",
            timeout,
            LOG::error,
            () -> result.set(perform(name, work)));
      } finally {
        Loop.retryWhileOutOfMemory(answer);
      }
    };
  }

  /**
   * Repeats blocking work until {@link #close}, even after a failure, and pauses before each run.
   * The work keeps its own thread, so that the decision thread is not woken before and after each
   * run.
   *
   * @param name describes the work in log messages, as the subject of a sentence
   * @param timeout how long a run may take before it counts as stalled
   */
  public void repeat(String name, Duration pause, Duration timeout, Runnable work) {
    Loop loop = new Loop(name, timeout, LOG::error);
    repeated.add(loop);
    submit(() -> loop.repeat(pause, pause, work));
  }

  private static <T> Result<T> perform(String name, Callable<T> work) {
    try {
      return new Result<>(work.call(), null);
    } catch (Exception e) {
      LOG.debug("{} failed", name, e);
      return new Result<>(null, e);
    } catch (Error e) {
      // An Error comes, for example, from a bundle that is being replaced, or from a response too
      // large for the heap. The caller must get the failure, or it would wait forever.
      LOG.error("{} failed: {}", name, JavaInstallation.describe(e), e);
      return new Result<>(null, EngineErrors.failure(e));
    }
  }

  private void submit(Runnable task) {
    try {
      workers.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("closed before a task");
    }
  }

  /** Drops all tasks that have not run yet. */
  @Override
  public void close() {
    deciding.close();
    repeated.forEach(Loop::close);
    decisions.shutdownNow();
    workers.shutdownNow();
  }
}
