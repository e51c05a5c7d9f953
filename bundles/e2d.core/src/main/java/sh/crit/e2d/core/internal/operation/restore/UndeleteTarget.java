package sh.crit.e2d.core.internal.operation.restore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.operation.Undeletions;

/**
 * Checks that a cluster accepts the writes of {@code undelete}, and lets another OSGi bundle plan
 * them.
 */
public record UndeleteTarget(EtcdCluster client, Supplier<Optional<Undeletions>> undeletions) {

  private static final Logger LOG = LoggerFactory.getLogger(UndeleteTarget.class);
  private static final Duration STATUS = Duration.ofSeconds(2);

  /** Finds the endpoints through which keys can be written, and how many bytes may be written. */
  public Undeletions.Target of(ClusterReading cluster, List<String> known) throws E2dException {
    List<String> endpoints = new ArrayList<>();
    long space = Long.MAX_VALUE;
    for (String url : known) {
      Optional<EtcdCluster.MemberStatus> status =
          status(url).filter(answer -> answer.clusterId() == cluster.clusterId());
      if (status.isPresent()) {
        endpoints.add(url);
        space = Math.min(space, space(status.get()));
      }
    }
    if (endpoints.isEmpty()) {
      throw NodeControl.refused("no member answers; try again shortly");
    }
    return new Undeletions.Target(cluster.clusterId(), cluster.revision(), endpoints, space);
  }

  /** Returns the service that plans the undelete. */
  public Undeletions planner() throws E2dException {
    return undeletions
        .get()
        .orElseThrow(
            () -> NodeControl.refused("the bundle e2d.keyspace does not run; try again shortly"));
  }

  private Optional<EtcdCluster.MemberStatus> status(String url) {
    try {
      return Optional.of(client.status(url, STATUS));
    } catch (E2dException e) {
      LOG.debug("no keys are written through {}: {}", url, e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns how many bytes may be written. 5% of the quota is reserved for the clients. */
  private static long space(EtcdCluster.MemberStatus status) throws E2dException {
    if (!EtcdStandby.fences(status.problems()).isEmpty()) {
      throw NodeControl.refused(
          "this cluster is fenced after a failover to a standby; run e2d undelete there");
    }
    if (NodeControl.isFull(status)) {
      throw NodeControl.refused(
          "the database has reached its quota and rejects writes; e2d status shows what to do");
    }
    return status.dbQuota() > 0
        ? Math.max(0, status.dbQuota() / 20 * 19 - status.dbInUse())
        : Long.MAX_VALUE;
  }
}
