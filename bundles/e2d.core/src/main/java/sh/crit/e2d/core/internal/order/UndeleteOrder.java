package sh.crit.e2d.core.internal.order;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.order.PreparedOrder;
import sh.crit.e2d.spi.order.Undeletions;

/**
 * Checks that the cluster takes writes, and lets another bundle plan which keys come back. It takes
 * no lock, because each write has its own condition.
 */
final class UndeleteOrder {
  private static final Logger LOG = LoggerFactory.getLogger(UndeleteOrder.class);
  private static final Duration STATUS = Duration.ofSeconds(2);

  private final NodeControl control;
  private final BooleanSupplier standby;
  private final Supplier<Optional<Undeletions>> undeletions;

  UndeleteOrder(
      NodeControl control, BooleanSupplier standby, Supplier<Optional<Undeletions>> undeletions) {
    this.control = control;
    this.standby = standby;
    this.undeletions = undeletions;
  }

  PreparedOrder prepare(Order.Undelete order, boolean confirming, Consumer<String> progress)
      throws E2dException {
    if (standby.getAsBoolean()) {
      throw NodeControl.refused(
          "this cluster is a standby, and has what its primary has; run e2d undelete on the primary");
    }
    Undeletions.Target target = target();
    return undeletions
        .get()
        .orElseThrow(
            () -> NodeControl.refused("the bundle e2d.keyspace does not run; try again shortly"))
        .prepare(order, confirming, target, progress);
  }

  private Undeletions.Target target() throws E2dException {
    CurrentCluster cluster = control.cluster();
    List<String> endpoints = new ArrayList<>();
    long room = Long.MAX_VALUE;
    for (String url : cluster.endpoints()) {
      Optional<EtcdCluster.MemberStatus> status =
          status(url).filter(answer -> answer.clusterId() == cluster.reading().clusterId());
      if (status.isPresent()) {
        endpoints.add(url);
        room = Math.min(room, room(status.get()));
      }
    }
    if (endpoints.isEmpty()) {
      throw NodeControl.refused("no member answers; try again shortly");
    }
    if (cluster.own(control.seen()).isEmpty()) {
      throw NodeControl.refused("this node is no member of the cluster; run e2d undelete on one");
    }
    return new Undeletions.Target(
        cluster.reading().clusterId(), cluster.reading().revision(), endpoints, room);
  }

  private Optional<EtcdCluster.MemberStatus> status(String url) {
    try {
      return Optional.of(control.client().status(url, STATUS));
    } catch (E2dException e) {
      LOG.debug("no keys are written through {}: {}", url, e.getMessage());
      return Optional.empty();
    }
  }

  /** A twentieth of the quota is left to the clients. */
  private static long room(EtcdCluster.MemberStatus status) throws E2dException {
    if (!EtcdStandby.fences(status.problems()).isEmpty()) {
      throw NodeControl.refused(
          "this cluster is fenced, because a standby has taken over; run e2d undelete there");
    }
    if (NodeControl.isFull(status)) {
      throw NodeControl.refused(
          "the database has reached its quota and takes no writes; e2d status tells what helps");
    }
    return status.dbQuota() > 0
        ? Math.max(0, status.dbQuota() / 20 * 19 - status.dbInUse())
        : Long.MAX_VALUE;
  }
}
