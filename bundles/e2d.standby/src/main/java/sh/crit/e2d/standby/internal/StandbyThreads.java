package sh.crit.e2d.standby.internal;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.standby.internal.state.StandbyStore;

/**
 * Runs the standby code's background tasks and waits in production, with real threads. After {@code
 * close}, calls and pauses fail with CANCELLED.
 */
final class StandbyThreads implements StandbyStore.Timer, AutoCloseable {
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-standby"));

  void execute(Runnable task) {
    threads.execute(task);
  }

  @Override
  public <T> T within(Duration limit, String url, StandbyStore.Call<T> call) throws E2dException {
    FutureTask<T> task = new FutureTask<>(call::run);
    try {
      threads.execute(task);
      return await(task, limit, url, "does not answer in time");
    } catch (RejectedExecutionException e) {
      throw cancelled(e);
    } finally {
      task.cancel(true);
    }
  }

  /**
   * Waits for a result.
   *
   * @param late the text that follows the subject in the timeout message
   */
  <T> T await(Future<T> result, Duration limit, String subject, String late) throws E2dException {
    try {
      return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (threads.isShutdown()) {
        throw cancelled(e);
      }
      throw e.getCause() instanceof E2dException known
          ? known
          : new E2dException(
              ErrorCode.FAILED,
              "standby",
              subject,
              subject + ": " + JavaInstallation.describe(e.getCause()),
              e);
    } catch (TimeoutException e) {
      throw new E2dException(ErrorCode.UNREACHABLE, "standby", subject, subject + " " + late, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw cancelled(e);
    }
  }

  void pause(long millis) throws E2dException {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw cancelled(e);
    }
    if (threads.isShutdown()) {
      throw cancelled(null);
    }
  }

  private static E2dException cancelled(Exception cause) {
    return new E2dException(
        ErrorCode.CANCELLED, "standby", "", "interrupted; e2d status shows the progress", cause);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
