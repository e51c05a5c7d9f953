package sh.crit.e2d.standby.internal.failover;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.standby.internal.follow.ChangeApplier;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;

/**
 * What a standby has determined before a failover.
 *
 * @param storeAnswers whether the succession record in the primary's backup store could be read
 * @param applier applies the changes from that store; empty if they cannot be read
 * @param heartbeat the primary's last heartbeat
 * @param lives whether the primary is known to be alive
 * @param outdatedUsers whether the primary's etcd users have changed since this standby was
 *     initialized
 * @param doubts the reasons to refuse the failover unless it is forced
 */
record FailoverPlan(
    State state,
    ClusterRole role,
    boolean force,
    boolean storeAnswers,
    Optional<ChangeApplier> applier,
    Heartbeat heartbeat,
    boolean lives,
    boolean outdatedUsers,
    List<String> doubts) {

  /** Whether this is a switchover, in which the primary stops first and no write is lost. */
  boolean isPlanned() {
    return lives && !force;
  }

  /** Returns the facts of the plan that the operator confirms, as one string. */
  String basis() {
    return String.join(
        " ",
        role.cluster(),
        "" + isPlanned(),
        "" + storeAnswers,
        "" + doubts.size(),
        "" + outdatedUsers);
  }
}
