package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/**
 * Makes the only remaining voter write one more log entry after a membership change. etcd persists
 * the commit of a removal only with the next write. If the only voter were killed before that, it
 * would wait forever for the vote of the removed member. Used on the decision thread only.
 */
public final class LastVoter {
  private static final Logger LOG = LoggerFactory.getLogger(LastVoter.class);
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final EtcdCluster client;
  private final Scheduler scheduler;
  private final String clientUrl;
  private Set<Long> settled = Set.of();
  private boolean asking;

  public LastVoter(EngineParts parts, String clientUrl) {
    this.client = parts.cluster();
    this.scheduler = parts.scheduler();
    this.clientUrl = clientUrl;
  }

  /**
   * Writes the extra entry if the local member is the only voter and the membership has changed.
   * After a failure, the next call tries again.
   */
  public void settleIfAlone(ClusterReading now) {
    Set<Long> members = now.members().stream().map(Member::id).collect(Collectors.toSet());
    if (now.voters() != 1) {
      settled = Set.of();
    } else if (!asking && !members.equals(settled) && leadsHere(now)) {
      scheduler.callBrief("settle", () -> settle(members), this::answered);
      asking = true;
    }
  }

  private boolean leadsHere(ClusterReading now) {
    return now.member(now.leaderId()).filter(m -> m.isServedAt(clientUrl)).isPresent();
  }

  private Set<Long> settle(Set<Long> members) throws E2dException {
    client.settle(clientUrl, DEADLINE);
    return members;
  }

  private void answered(Scheduler.Result<Set<Long>> result) {
    asking = false;
    if (result.ok()) {
      settled = result.value();
    } else {
      LOG.debug(
          "could not write the log entry that completes a member's removal, will retry: {}",
          EngineErrors.line(result.failure()));
    }
  }
}
