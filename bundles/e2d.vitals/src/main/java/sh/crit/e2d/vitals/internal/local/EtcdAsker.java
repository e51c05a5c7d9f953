package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;

/**
 * Queries this node's etcd. On a standby cluster, the queries bypass the read-only proxy that is in
 * front of etcd.
 */
public record EtcdAsker(EtcdCluster cluster, EtcdStatistics statistics, String clientUrl)
    implements ProgressMeter.Asker {
  private static final Duration USUAL = Duration.ofSeconds(2);

  @Override
  public Optional<MemberStatus> status() {
    try {
      return Optional.of(cluster.status(clientUrl, USUAL));
    } catch (E2dException e) {
      return Optional.empty();
    }
  }

  @Override
  public Reaction reaction() {
    return statistics.reaction(clientUrl, USUAL);
  }

  @Override
  public Reaction lastingReaction() {
    return statistics.lastingReaction(clientUrl, USUAL);
  }

  /** Whether etcd's last status reported a CORRUPT alarm. Sends no request. */
  public boolean reportsCorruption() {
    return statistics.lastStatus(clientUrl).filter(MemberStatus::reportsCorruption).isPresent();
  }

  List<String> syncMetrics() {
    try {
      return statistics.metrics(clientUrl, WalSyncs.METRICS, USUAL);
    } catch (E2dException e) {
      return List.of();
    }
  }
}
