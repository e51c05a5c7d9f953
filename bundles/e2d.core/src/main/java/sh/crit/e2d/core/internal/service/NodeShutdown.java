package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/** The steps that a node takes before and after it stops its etcd. */
final class NodeShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

  /**
   * How long to wait for the node to leave the cluster. Leaving normally times out earlier, so this
   * limit applies only if the engine hangs.
   */
  private static final Duration LEAVING = Duration.ofSeconds(40);

  private static final Duration READ_DEADLINE = Duration.ofSeconds(2);

  /**
   * How long to wait for the last backup, because a hanging store must not keep the node from
   * stopping.
   */
  private static final Duration STORING = Duration.ofSeconds(40);

  private boolean stored;

  /** Leaves the cluster if the machine is being terminated. Returns true in that case. */
  static boolean depart(Engine engine) {
    try {
      return engine.depart().get(LEAVING.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("this node stops without knowing whether its machine is being terminated", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /**
   * Backs up the last writes of the stopped member. A stop may be requested twice, by a command and
   * by a signal, so a second call only waits for the first.
   */
  synchronized void storeLastWrites(EngineParts parts, EngineState last) {
    if (stored) {
      return;
    }
    stored = true;
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          storeRemains(parts, last);
          return null;
        });
    DaemonThreads.start("e2d-last-writes", task);
    try {
      task.get(STORING.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      LOG.warn("the last writes may not be backed up: {}", e.getCause().getMessage());
    } catch (TimeoutException e) {
      LOG.warn("the last writes were not backed up within {} s", STORING.toSeconds());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      task.cancel(true);
    }
  }

  /**
   * Backs up the stopped member's last writes, unless the other members still have a quorum. In
   * that case the member that answers the read has all those writes, and makes the same check when
   * it stops.
   */
  private static void storeRemains(EngineParts parts, EngineState last) throws E2dException {
    if (!parts.preChangeBackup().configured()
        || last.seen().etcd().data().value().filter(DataDescriptor::isAbsent).isPresent()) {
      return;
    }
    try {
      parts.cluster().read(Endpoints.of(last.seen()), READ_DEADLINE);
    } catch (E2dException e) {
      LOG.info("no quorum is left, so this node stores its last writes: {}", e.getMessage());
      parts.preChangeBackup().storeRemains();
    }
  }
}
