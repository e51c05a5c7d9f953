package sh.crit.e2d.core.internal.operation.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.brain.StoppedMachines;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.Placement;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * The {@code forget} operation. Unreachable nodes and stopped machines that may still have data
 * block a restore. When no platform can confirm that they are gone, the operator abandons them with
 * this operation. The other nodes learn of this through gossip.
 */
public final class ForgetOperation {
  private final NodeControl control;

  public ForgetOperation(NodeControl control) {
    this.control = control;
  }

  public PreparedOperation prepare(Operation.Forget operation) throws E2dException {
    Observation seen = control.seen();
    control.requireNoCluster(seen);
    requireNoSurvivor(seen);
    Placements placements = new Placements(control.config().spec(), seen, control.nanos());
    boolean all = operation.machines().isEmpty();
    List<String> machines = machines(operation, seen);
    List<Placement> nodes = all ? unreachableNodes(placements) : List.of();
    List<Placement> givenUp =
        Stream.concat(nodes.stream(), machines.stream().map(Placements::forgotten)).toList();
    if (givenUp.isEmpty()) {
      throw NodeControl.refused(
          seen.etcd().data().value().filter(DataDescriptor::isIntact).isPresent()
              ? "no voter has been reachable since this node started; if all are permanently lost,"
                  + " stop this node, move its member directory away, and start it again"
              : "no node that had data has become unreachable, and no stopped machine"
                  + " blocks a restore; e2d status shows what this node waits for");
    }
    List<String> effects = effects(machines, all ? placements.missed() : List.of(), nodes.size());
    return PreparedOperation.of(
        givenUp.toString(),
        effects,
        () -> {
          control.remember(state ->
              state.withPlacements(
                  Stream.concat(state.placements().stream(), givenUp.stream()).toList()));
          return effects;
        });
  }

  private List<Placement> unreachableNodes(Placements placements) throws E2dException {
    List<String> present = control.present().stream().map(NodeInfo::instance).toList();
    return Stream.concat(placements.toAnnounce().stream(), placements.all())
        .filter(p -> p.machine().isEmpty() && !p.gone() && !present.contains(p.instance()))
        .map(Placement::asGone)
        .distinct()
        .sorted(Comparator.comparing(Placement::instance))
        .toList();
  }

  private List<String> machines(Operation.Forget operation, Observation seen) throws E2dException {
    StoppedMachines stopped = new StoppedMachines(control.config().spec(), seen, control.nanos());
    if (operation.machines().isEmpty()) {
      return stopped.awaited().stream().map(CloudMachine::id).toList();
    }
    for (String id : operation.machines()) {
      if (stopped.unreachable().stream().noneMatch(machine -> machine.id().equals(id))) {
        throw NodeControl.refused(
            "the platform lists no stopped or unreachable machine with the ID '%s'; e2d status shows what this node waits for"
                .formatted(id));
      }
    }
    return operation.machines().stream().distinct().sorted().toList();
  }

  private void requireNoSurvivor(Observation seen) throws E2dException {
    Optional<String> survivor =
        seen.etcd().data().value().filter(ForgetOperation::isOfVoter).isPresent()
            ? Optional.of(seen.self().name())
            : control.present().stream()
                .filter(p -> isOfVoter(p.data()))
                .map(NodeInfo::name)
                .findFirst();
    if (survivor.isPresent()) {
      throw NodeControl.refused(
          "node "
              + survivor.get()
              + " still has the cluster's data; run e2d recover --from "
              + survivor.get()
              + " there");
    }
  }

  private static boolean isOfVoter(DataDescriptor data) {
    return data.members().stream().anyMatch(m -> m.id() == data.memberId() && !m.learner());
  }

  private static List<String> effects(List<String> machines, List<NodeInfo> missed, int all) {
    List<String> effects = new ArrayList<>();
    machines.forEach(
        id -> effects.add("machine " + id + " is abandoned with its data; do not start it again"));
    missed.forEach(
        p -> effects.add("node " + p.name() + " at " + p.gossip() + " is abandoned with its data"));
    if (all > missed.size()) {
      effects.add(
          "unreachable nodes that only other nodes know of are abandoned too; run e2d"
              + " status on the other nodes to see their names before you confirm");
    }
    effects.add(
        "the abandoned nodes must be permanently lost; if they are"
            + " still running, this causes a split brain");
    effects.add(
        "once discovery no longer lists them, the remaining nodes restore the"
            + " newest or the requested backup, and all later writes are lost;"
            + " without a backup they bootstrap an empty cluster");
    return effects;
  }
}
