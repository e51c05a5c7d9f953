package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Watching;

/**
 * Calls a discovery provider, one call at a time; only a request for this machine's termination
 * notice may run concurrently. The provider may be a plugin that hangs, throws anything, or returns
 * null. Thread-safe.
 */
final class ProviderHandle {
  /** Extra time to wait beyond the deadline that is passed to the provider. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final String type;
  private final DiscoveryProvider provider;
  private final Semaphore turn = new Semaphore(1);
  private final Semaphore noticeTurn = new Semaphore(1);

  /** Reuses a thread for termination notices, which are polled often. It exits when idle. */
  private final Executor noticeThread =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-notice"));

  /** A call of one of the provider's methods. */
  interface Request<T> {
    T to(DiscoveryProvider provider) throws E2dException;
  }

  ProviderHandle(String type, DiscoveryProvider provider) {
    this.type = type;
    this.provider = provider;
  }

  /** Whether this handle calls the given provider. */
  boolean isBy(DiscoveryProvider other) {
    return provider.equals(other);
  }

  /**
   * Runs discovery on a separate thread, so that a hanging provider blocks only that thread.
   *
   * @param wait how long to wait for an earlier request to finish
   */
  Answer ask(Query query, Duration wait) throws E2dException {
    return ask(query, wait, asked -> asked.discover(query));
  }

  /** Calls another method of the provider on a separate thread, as for discovery. */
  <T> T ask(Query query, Duration wait, Request<T> request) throws E2dException {
    return call(turn, this::startThread, query, wait, request);
  }

  /** Requests this machine's termination notice, without waiting for other calls to finish. */
  MachineNotice notice(Query query) throws E2dException {
    return call(noticeTurn, noticeThread, query, query.deadline(), asked -> asked.notice(query));
  }

  private <T> T call(
      Semaphore lane, Executor thread, Query query, Duration wait, Request<T> request)
      throws E2dException {
    try {
      if (!lane.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
        throw failure(ErrorCode.UNREACHABLE, "is still busy with the previous request", null);
      }
      FutureTask<T> question = new FutureTask<>(() -> request.to(provider));
      begin(lane, thread, true, question);
      return await(question, query.deadline().plus(GRACE));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, "did not answer before the wait was interrupted", e);
    }
  }

  /**
   * Starts the provider's watch for changes. Returns at once, even if the provider hangs.
   *
   * @return a handle that stops the watch
   */
  Watching watch(Query query, Runnable changed) {
    ProviderSubscription providerWatch = new ProviderSubscription(type);
    // Start the watch before the next request if possible, so that no change in between is missed.
    boolean now = turn.tryAcquire();
    begin(
        turn,
        this::startThread,
        now,
        () -> providerWatch.begin(() -> provider.watch(query, changed)));
    return providerWatch;
  }

  private void startThread(Runnable work) {
    Thread worker = new Thread(work, "e2d-discover-" + type);
    worker.setDaemon(true);
    worker.start();
  }

  /**
   * Runs the work on the executor. The work holds the semaphore until it has finished, so the next
   * request has to wait even if this one has timed out.
   *
   * @param now whether the caller has already acquired the semaphore, so that the work may run at
   *     once
   */
  private static void begin(Semaphore lane, Executor thread, boolean now, Runnable work) {
    boolean started = false;
    try {
      thread.execute(() -> work(lane, now, work));
      started = true;
    } finally {
      if (now && !started) {
        lane.release();
      }
    }
  }

  private static void work(Semaphore lane, boolean now, Runnable work) {
    if (!now) {
      lane.acquireUninterruptibly();
    }
    try {
      work.run();
    } finally {
      lane.release();
    }
  }

  private <T> T await(FutureTask<T> question, Duration most)
      throws E2dException, InterruptedException {
    try {
      T answer = question.get(most.toNanos(), TimeUnit.NANOSECONDS);
      if (answer == null) {
        throw failure(ErrorCode.FAILED, "returned null", null);
      }
      return answer;
    } catch (TimeoutException e) {
      throw failure(ErrorCode.UNREACHABLE, "has not answered within " + most.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof E2dException known) {
        throw known;
      }
      throw failure(
          ErrorCode.FAILED, "failed: " + JavaInstallation.describe(e.getCause()), e.getCause());
    } finally {
      // After a timeout the answer is not needed any more.
      question.cancel(true);
    }
  }

  private E2dException failure(ErrorCode code, String what, Throwable cause) {
    return new E2dException(
        code, "discovery", type, "discovery.type: the provider of '" + type + "' " + what, cause);
  }
}
