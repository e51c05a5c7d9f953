package sh.crit.e2d.launcher.internal.node;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.launcher.internal.framework.FrameworkHost;

/**
 * Handles SIGTERM: stops etcd first, then e2d. A service manager kills the process after 90
 * seconds, so each step gets a share of that time. If the OSGi framework stops in any other way,
 * etcd keeps running, and the next e2d process adopts it.
 *
 * <p>A second signal halts the process at once; etcd then keeps running.
 */
final class OrderlyStop {
  private static final Logger LOG = LoggerFactory.getLogger(OrderlyStop.class);
  private static final Duration FOR_ETCD = Duration.ofSeconds(55);

  /** The part of {@link #FOR_ETCD} in which a start of e2d may finish. */
  private static final Duration FOR_START = Duration.ofSeconds(15);

  private static final Duration FOR_BUNDLES = Duration.ofSeconds(15);
  private static final Duration FOR_ORPHAN = Duration.ofSeconds(5);

  /**
   * Signals within this time count as one request. A key press may arrive twice: from the terminal,
   * and from a wrapper that forwards it.
   */
  private static final Duration SAME_REQUEST = Duration.ofSeconds(1);

  private final FrameworkHost host;
  private final OrphanedEtcd etcd;
  private final boolean ownsEtcd;
  private final CountDownLatch started = new CountDownLatch(1);
  private final CountDownLatch etcdStopped = new CountDownLatch(1);
  private volatile String awaited = "e2d to start";
  private boolean requested;
  private boolean detaching;
  private volatile boolean finishesStart;
  private long requestedAt;

  OrderlyStop(FrameworkHost host, OrphanedEtcd etcd, boolean ownsEtcd) {
    this.ownsEtcd = ownsEtcd;
    this.host = host;
    this.etcd = etcd;
  }

  /**
   * Begins the shutdown and returns immediately. A second call halts the process without waiting
   * any longer. Called by signal handlers.
   */
  void request(String why) {
    // Read the clock before taking the lock, which the handler of an earlier signal may hold, so
    // that the time shows when this signal arrived.
    request(why, System.nanoTime());
  }

  private synchronized void request(String why, long now) {
    if (!requested) {
      requested = true;
      requestedAt = now;
      finishesStart = ownsEtcd && started.getCount() > 0 && etcdRuns();
      LOG.info("{}: stopping {}e2d", why, ownsEtcd ? "etcd, then " : "");
      DaemonThreads.start("orderly-stop", this::stop);
    } else if (now - requestedAt > SAME_REQUEST.toNanos()) {
      LOG.warn("{} again: not waiting for {} any longer{}", why, awaited, etcdThatStays());
      LaunchLogging.halt(ErrorCode.FAILED.exitCode());
    }
  }

  /**
   * Begins to stop only e2d, and returns at once; etcd keeps serving until the next e2d process
   * adopts it. Has no effect once etcd is being stopped. Called by signal handlers.
   */
  synchronized void detach(String why) {
    if (requested || detaching) {
      return;
    }
    detaching = true;
    LOG.info("{}: stopping e2d; etcd keeps serving", why);
    DaemonThreads.start("detach", this::stopBundles);
  }

  private boolean etcdRuns() {
    try {
      return etcd.find().isPresent();
    } catch (E2dException e) {
      LOG.debug("it is unknown whether etcd runs", e);
      return false;
    }
  }

  /** Called when the start of the bundles has ended. */
  void started() {
    started.countDown();
  }

  /**
   * Whether the remaining bundles should not be started. If etcd runs, they are started despite a
   * stop, because etcd may have accepted writes that only they can back up.
   */
  synchronized boolean cancelsStart() {
    return ending() && !finishesStart;
  }

  private String etcdThatStays() {
    try {
      return etcd.find()
          .map(process ->
              "; etcd (process " + process.pid() + ") keeps running until the next start")
          .orElse("");
    } catch (E2dException e) {
      return "; " + e.getMessage();
    }
  }

  /** Whether a stop was requested. */
  synchronized boolean requested() {
    return requested;
  }

  /** Whether e2d should stop, with or without its etcd. */
  synchronized boolean ending() {
    return requested || detaching;
  }

  /** Whether a detach was requested, and no stop of etcd was requested afterwards. */
  synchronized boolean detached() {
    return detaching && !requested;
  }

  /**
   * Called when the framework has stopped. Ensures that etcd has stopped too, if that was
   * requested.
   */
  void finish() throws E2dException, InterruptedException {
    if (requested()) {
      awaited = "etcd to exit";
      etcd.stop(FOR_ORPHAN);
    }
  }

  private void stop() {
    try {
      Thread thread = DaemonThreads.start("stop-etcd", this::stopEtcd);
      thread.join(FOR_ETCD.toMillis());
      if (thread.isAlive()) {
        LOG.warn("etcd has not stopped within {} s; stopping e2d", FOR_ETCD.toSeconds());
      }
      etcdStopped.countDown();
      stopBundles();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for a requested stop of etcd, which needs the bundles to back up the last writes. */
  void awaitEtcd() throws InterruptedException {
    if (requested()) {
      etcdStopped.await();
    }
  }

  private void stopBundles() {
    try {
      awaited = "the bundles to stop";
      host.stop();
      if (!host.awaitStop(FOR_BUNDLES.toMillis())) {
        LOG.error("the bundles have not stopped within {} s; halting", FOR_BUNDLES.toSeconds());
        finish();
        LaunchLogging.halt(ErrorCode.FAILED.exitCode());
      }
    } catch (E2dException e) {
      LOG.error(e.getMessage(), e);
      LaunchLogging.halt(e.code().exitCode());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void stopEtcd() {
    try {
      if (finishesStart && !started.await(FOR_START.toSeconds(), TimeUnit.SECONDS)) {
        LOG.warn("e2d has not started in time; the last writes may not be backed up");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    NodeService nodeService = (NodeService) host.service(NodeService.class.getName());
    if (nodeService == null) {
      LOG.info("the core is not active, so etcd is stopped by a signal");
      return;
    }
    awaited = "etcd to stop";
    try {
      nodeService.shutdown();
    } catch (E2dException e) {
      LOG.error("etcd did not stop gracefully: {}", e.getMessage(), e);
    }
  }
}
