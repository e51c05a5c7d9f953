package sh.crit.e2d.gossip.internal;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;

/** One thread that runs tasks, some of them on a schedule. It survives a task that fails. */
final class Worker {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  private final ScheduledThreadPoolExecutor executor;
  private final Loop loop;

  /**
   * @param name the name of the thread
   * @param work describes the thread in log messages, such as "the gossip sender"
   * @param timeout the time after which a task counts as stalled
   */
  Worker(String name, String work, Duration timeout) {
    loop = new Loop(work, timeout, LOG::error);
    executor = Loop.scheduler(name, 1);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  void run(Runnable task) {
    runIn(Duration.ZERO, task);
  }

  void runIn(Duration delay, Runnable task) {
    schedule(delay, () -> loop.turn(task));
  }

  /** Repeats a task, and gets the length of each pause from {@code interval}. */
  void runEvery(Supplier<Duration> interval, Runnable task) {
    Duration first = interval.get();
    Supplier<Duration> turn =
        () -> {
          task.run();
          return interval.get();
        };
    loop.repeatOn(this::schedule, first, turn, first);
  }

  private void schedule(Duration delay, Runnable turn) {
    Loop.schedule(executor, delay, turn);
  }

  /** Stops the thread after the current task, which is interrupted when the timeout has passed. */
  void close(Duration timeout) {
    loop.close();
    executor.shutdown();
    try {
      if (!executor.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      executor.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
