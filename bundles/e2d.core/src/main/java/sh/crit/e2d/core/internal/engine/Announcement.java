package sh.crit.e2d.core.internal.engine;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/** Builds the message that this node gossips after each round of the engine's control loop. */
final class Announcement {
  private Announcement() {}

  static NodeInfo of(
      EngineConfig config,
      NodeState state,
      Observation seen,
      Optional<Decision> decision,
      OwnerInfo owner,
      boolean stopping,
      long nowNanos) {
    NodeStatus status =
        stopping ? NodeStatus.STOPPING : decision.map(Decision::status).orElse(NodeStatus.STARTING);
    return new NodeInfo(
        seen.self().name(),
        config.instance(),
        config.peerUrl(),
        config.clientUrl(),
        config.gossip(),
        config.spec().requiredClusterSize(),
        config.spec().clusterToken(),
        status,
        decision.map(Decision::reason).orElse(""),
        seen.etcd().running(),
        data(seen),
        state.bootstrap(),
        decision
            .map(d -> d.memory().quorumLoss())
            .filter(loss -> loss.unsaved(state).isEmpty())
            .flatMap(QuorumLossState::promise),
        recoveries(state, seen),
        Optional.of(seen.state().stance()),
        state.inPlaceRestore(),
        state.removedBy(),
        backup(config, seen, decision),
        Optional.of(seen.etcd().measurements()),
        Optional.of(machine(config, seen, decision, nowNanos)),
        Optional.of(owner));
  }

  private static MachineInfo machine(
      EngineConfig config, Observation seen, Optional<Decision> decision, long nowNanos) {
    PlatformReport platform = seen.peers().platform();
    boolean released =
        decision.filter(d -> d.memory().turnover().holds(Turnover.Condition.RELEASED)).isPresent();
    return new MachineInfo(
        platform.own().map(CloudMachine::id).orElse(""),
        platform.zone(config.spec()),
        released ? MachineInfo.Tenure.RELEASED : platform.tenure(config.gossip()),
        new Placements(config.spec(), seen, nowNanos).toAnnounce(),
        !config.spec().keepsVolume());
  }

  /**
   * Returns the backup store's state to announce. Empty while etcd runs, because the other nodes do
   * not need the state then, and it would be outdated.
   */
  private static Optional<BackupState> backup(
      EngineConfig config, Observation seen, Optional<Decision> decision) {
    List<String> rejected =
        Stream.concat(
                decision.stream().flatMap(d -> d.memory().restoreProgress().rejected().stream()),
                seen.backup().value().flatMap(Announcement::passedOver).stream())
            .distinct()
            .toList();
    return seen.etcd().running()
        ? Optional.empty()
        : Optional.of(
            seen.backup()
                .value()
                .orElse(seen.backup().isPending() ? BackupState.READING : BackupState.UNKNOWN)
                .in(config.sharedStore())
                .rejecting(rejected));
  }

  /**
   * Returns the ID of the newest backup if the operator has chosen to restore a different one. The
   * newest backup is then announced as rejected, which matches what e2d 1.1.0 announces.
   */
  private static Optional<String> passedOver(BackupState store) {
    return store
        .choice()
        .filter(BackupState.Choice::made)
        .map(choice -> choice.newest().id())
        .filter(id -> store.newest().filter(chosen -> chosen.id().equals(id)).isEmpty());
  }

  /**
   * Returns the saved recoveries from quorum loss that, according to etcd's data, were completed.
   */
  private static List<RecoveryRecord> recoveries(NodeState state, Observation seen) {
    return seen.etcd().data().value().stream()
        .flatMap(data -> state.recoveries().stream().filter(r -> r.tookPlaceIn(data)))
        .toList();
  }

  /**
   * Describes the local data. Data that etcd has refused is announced as corrupt, so that the other
   * nodes do not rely on it.
   */
  private static DataDescriptor data(Observation seen) {
    DataDescriptor read =
        seen.etcd()
            .data()
            .value()
            .orElseGet(() -> DataDescriptor.unknown(seen.etcd().data().problem()));
    return seen.etcd()
        .refusal()
        .filter(exit -> read.isIntact())
        .map(exit -> DataDescriptor.corrupt("etcd refused it: " + exit.detail()))
        .orElse(read);
  }
}
