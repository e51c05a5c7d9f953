package sh.crit.e2d.core.internal.operation.restore;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.RestoreTrace;

/** Unblocks nodes that are waiting because another cluster owns their backup store. */
public record StoreOperation(NodeControl control) {
  /** Plans to take over the backup store; empty unless its owner is blocking this node. */
  public Optional<PreparedOperation> prepare() {
    return control
        .lastSeen()
        .filter(seen ->
            !seen.etcd().running()
                && seen.cluster().value().isEmpty()
                && (isHeldUp(seen) || control.waitsForOwner()))
        .map(this::plan);
  }

  private static boolean isHeldUp(Observation seen) {
    Fact<Ownership> store = seen.peers().signs().store();
    return store
        .value()
        .map(s ->
            s.verdict() == Ownership.Verdict.TAKEN
                || s.verdict() == Ownership.Verdict.ASKING
                || s.trace() != RestoreTrace.NONE)
        .orElse(
            !store.isPending()
                && seen.etcd().data().value().filter(DataDescriptor::isAbsent).isPresent());
  }

  private String taken(String owner) {
    String verb = control.config().secondaryUrl().isEmpty() ? "is" : "are";
    return "%s %s taken from %s".formatted(control.config().stores("and"), verb, owner);
  }

  private PreparedOperation plan(Observation seen) {
    String owner =
        seen.peers()
            .signs()
            .store()
            .value()
            .map(Ownership::owner)
            .filter(name -> !name.isEmpty())
            .orElse("its current owner");
    List<String> effects =
        List.of(
            taken(owner),
            "this command does not stop that cluster; if it is still"
                + " running, both clusters will accept writes (split brain)",
            seen.etcd()
                .data()
                .value()
                .filter(DataDescriptor::isIntact)
                .map(data ->
                    "cluster "
                        + HexId.format(data.clusterId())
                        + " starts with the data here, which lacks what was written to the other"
                        + " one; the other cluster's backups stay in the history")
                .orElse(
                    "the nodes here continue their restore; if they are a standby, they remain one"));
    return new PreparedOperation(
        effects.toString(),
        effects,
        () -> {
          control.takeStore();
          return List.of(
              control.lacksData()
                  ? "this node continues, and the others follow within 10 s; if the"
                      + " store is read-only, repeat the command on each of them"
                  : "this node continues, and the others follow within 10 s");
        },
        true);
  }
}
