package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.observe.CompetingNodes;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.internal.cluster.RecoveryRecord;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/**
 * Carries out the steps of a node whose cluster has lost its quorum: the node recovers as a single
 * member, or gives up its data.
 */
final class RecoverySteps {

  private static final Logger LOG = LoggerFactory.getLogger(RecoverySteps.class);

  private static final Duration READ_DEADLINE = Duration.ofSeconds(3);

  private final EngineParts parts;

  RecoverySteps(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.Halt.class, (step, run) -> halt(step));
    table.on(
        Step.Recover.class,
        (step, run) -> recoverAlone(confirmUnchanged(step.ballot()), false, run));
    table.on(Step.GoOnAlone.class, this::goOnAlone);
    table.on(Step.MoveAside.class, this::moveAside);
    table.on(Step.StoreRemains.class, (step, run) -> storeRemains());
    table.on(
        Step.GiveUpCluster.class,
        (step, run) -> run.save(run.state().withRemovedBy(0).withoutPromises()));
  }

  private void halt(Step.Halt halt) throws E2dException {
    if (parts.serves(halt.clientUrl(), READ_DEADLINE)) {
      throw EngineErrors.outdated("etcd serves with a quorum");
    }
    parts.process().stop(StepRunner.STOP_TIMEOUT);
  }

  private void storeRemains() throws E2dException {
    parts.process().stop(StepRunner.STOP_TIMEOUT);
    try {
      parts.preChangeBackup().storeRemains();
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      // The backup store already has a history that takes precedence over this member's writes. No
      // retry can succeed, so only log the failure.
      LOG.warn("{}", e.getMessage());
    }
  }

  private void goOnAlone(Step.GoOnAlone alone, StepRun run) throws E2dException {
    parts.process().stop(StepRunner.STOP_TIMEOUT);
    recoverAlone(confirmFreshest(alone), true, run);
  }

  /**
   * Saves a record of the members that are abandoned and of the last log entry, and then starts
   * etcd as a single member. If that recovery fails, the record is later ignored, because etcd's
   * data still lists those members.
   */
  private void recoverAlone(DataDescriptor data, boolean ordered, StepRun run) throws E2dException {
    if (ordered || !isMajorityHere(data)) {
      parts.restorer().prepareRecovery(data.clusterId(), ordered);
    }
    List<Long> others =
        data.members().stream().map(Member::id).filter(id -> id != data.memberId()).toList();
    List<RecoveryRecord> records = new ArrayList<>(Recoveries.of(run.state(), data));
    records.add(new RecoveryRecord(data.clusterId(), data.lastTerm(), data.index(), others));
    run.save(run.state().withRecoveries(records));
    parts
        .process()
        .start(new EtcdLaunch(run.name(), EtcdLaunch.Mode.RECOVER, List.of(), "", false, ""));
  }

  /**
   * Whether this node and the reachable nodes have the data of a majority of the voters, as after a
   * change of addresses. The most recent data then has everything that clients have seen, so their
   * watches can continue without preparation. The result is also true when a recovery is repeated,
   * because only one voter is left. The first attempt's preparation is then kept.
   */
  private boolean isMajorityHere(DataDescriptor own) {
    List<DataDescriptor> copies =
        Stream.concat(Stream.of(own), parts.reachable().stream().map(NodeInfo::data)).toList();
    List<Member> voters = own.members().stream().filter(m -> !m.learner()).toList();
    long here =
        voters.stream()
            .filter(m -> copies.stream().anyMatch(copy -> copy.isOf(own.clusterId(), m.id())))
            .count();
    return here > voters.size() / 2;
  }

  /** Checks that the local data is exactly the data that all nodes agreed to recover from. */
  private DataDescriptor confirmUnchanged(RecoveryBallot ballot) throws E2dException {
    DataDescriptor now = parts.data().inspect();
    boolean same =
        now.isIntact()
            && now.clusterId() == ballot.clusterId()
            && now.lastTerm() == ballot.lastTerm()
            && now.index() == ballot.lastIndex();
    if (!same) {
      throw EngineErrors.dataChanged(
          "the data is not what the nodes agreed on; the node decides again");
    }
    return now;
  }

  /**
   * Checks that no other node has more recent data. The check runs this late because the last entry
   * of etcd's log is known only after etcd has stopped.
   */
  private DataDescriptor confirmFreshest(Step.GoOnAlone alone) throws E2dException {
    DataDescriptor now = parts.data().inspect();
    if (!now.isIntact() || now.clusterId() != alone.clusterId() || isShorter(now, alone)) {
      throw EngineErrors.dataChanged(
          "the data has changed since the command was run; etcd was not started");
    }
    Optional<String> rival = CompetingNodes.fresher(now, alone.peerUrl(), parts.reachable());
    if (rival.isPresent()) {
      throw EngineErrors.dataChanged(rival.get());
    }
    return now;
  }

  private static boolean isShorter(DataDescriptor now, Step.GoOnAlone alone) {
    boolean sameTerm = alone.lastTerm() == 0 || now.lastTerm() == alone.lastTerm();
    return now.lastTerm() < alone.lastTerm() || (sameTerm && now.index() < alone.lastIndex());
  }

  /**
   * First saves that the node has no data, and then moves the data aside. After a crash in between,
   * the data is found again; in the opposite order, the node would wait for data that it had moved
   * aside itself. If the node was removed from a cluster that still exists, it saves that fact
   * instead, so that it does not bootstrap a second cluster.
   */
  private void moveAside(Step.MoveAside aside, StepRun run) throws E2dException {
    NodeState next =
        aside.clusterGoesOn()
            ? run.state().withRemovedBy(aside.removedBy())
            : run.state().withHeldData(false);
    if (aside.reason().equals(Step.MoveAside.BEHIND_BACKUP)) {
      // Drop this node's votes for bootstrapping the lost cluster, because the initial members that
      // they list may have been replaced long ago.
      next = next.withoutPromises();
    }
    if (!next.equals(run.state())) {
      run.save(next);
    }
    parts.data().moveAside(aside.reason());
  }
}
