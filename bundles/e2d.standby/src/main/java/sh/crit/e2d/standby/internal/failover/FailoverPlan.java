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
 * @param storeAnswers whether the record in the primary's store could be read
 * @param applier empty if the changes in that store cannot be read
 * @param heartbeat the primary's last heartbeat
 * @param lives whether the primary is known to be alive
 * @param outdatedUsers whether the primary has changed its users since this standby was initialized
 * @param doubts the objections to a failover without force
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

  /** Whether the primary hands over, so that no write is lost. */
  boolean isPlanned() {
    return lives && !force;
  }

  /** The facts that the operator confirms. */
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
