package sh.crit.e2d.core.internal.engine.step;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.Rewind;

/** Carries out the steps of a restore in place. Each saves before it acts. */
final class InPlaceRestoreSteps {
  private final EngineParts parts;

  InPlaceRestoreSteps(EngineParts parts) {
    this.parts = parts;
  }

  void addTo(StepTable table) {
    table.on(Step.StandBy.class, this::standBy);
    table.on(
        Step.Withdraw.class, (step, run) -> run.save(run.state().withRewind(Optional.empty())));
    table.on(Step.MoveDataAsideForRestore.class, (step, run) -> moveDataAside(step.rewind(), run));
  }

  private void standBy(Step.StandBy step, StepRun run) throws E2dException {
    run.save(run.state().withRewind(Optional.of(step.rewind())));
    parts.process().stop(StepRunner.STOP_TIMEOUT);
  }

  /**
   * Saves the decision before it moves the data. This ends the promises for the old cluster, so
   * that no node can bootstrap that again.
   */
  private void moveDataAside(Rewind rewind, StepRun run) throws E2dException {
    Optional<Rewind> before = run.state().rewind();
    if (before.filter(rewind::isSame).isEmpty()) {
      throw refused("the restore command has not been saved");
    }
    // After the decision no etcd may acknowledge anything, including this node's.
    parts.process().stop(StepRunner.STOP_TIMEOUT);
    if (!before.get().decided()) {
      confirm(rewind, parts.reachable());
    }
    run.save(run.state().withoutPromises().withRewind(Optional.of(rewind)).withHeldData(false));
    confirmData(rewind, parts.data().inspect());
    parts.data().moveAside("made-way");
  }

  /**
   * Checks that the restore is decided already, or that all other members have just said that they
   * accept it and have stopped their etcds.
   *
   * @throws E2dException PRECONDITION_FAILED, naming a member that has not
   */
  static void confirm(Rewind rewind, List<NodeInfo> reachable) throws E2dException {
    if (reachable.stream().anyMatch(p -> isDecidedAt(p, rewind))) {
      return;
    }
    for (String member : rewind.members()) {
      boolean accepted =
          member.equals(rewind.initiator())
              || reachable.stream().anyMatch(p -> accepts(p, member, rewind));
      if (!accepted) {
        throw refused("the node at " + member + " is no longer ready for the restore");
      }
    }
  }

  private static boolean isDecidedAt(NodeInfo peer, Rewind rewind) {
    boolean bootstrapped =
        peer.founding().committed()
            && peer.founding().current().stream().anyMatch(b -> b.instead() == rewind.clusterId());
    return bootstrapped || peer.rewind().filter(r -> r.decided() && rewind.isSame(r)).isPresent();
  }

  private static boolean accepts(NodeInfo peer, String member, Rewind rewind) {
    return MemberUrls.isSame(peer.peerUrl(), member)
        && !peer.etcdRunning()
        && peer.rewind().filter(rewind::isSame).isPresent();
  }

  /** Data of another cluster is never moved aside. */
  static void confirmData(Rewind rewind, DataDescriptor data) throws E2dException {
    Optional<Long> other =
        Optional.of(data)
            .filter(DataDescriptor::isIntact)
            .map(DataDescriptor::clusterId)
            .filter(id -> id != rewind.clusterId());
    if (other.isPresent()) {
      throw refused("the data directory now holds data of another cluster");
    }
  }

  private static E2dException refused(String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED, "core.rewind", "", why + "; the node decides again");
  }
}
