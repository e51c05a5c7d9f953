package sh.crit.e2d.core.internal.operation.restore;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;

/**
 * The {@code undelete} operation. This class checks that the cluster accepts writes, and another
 * OSGi bundle plans which keys to restore. The cluster's lock is not needed, because each write is
 * conditional.
 */
public final class UndeleteOperation {

  private final NodeControl control;
  private final BooleanSupplier standby;
  private final Supplier<Optional<Undeletions>> undeletions;

  public UndeleteOperation(
      NodeControl control, BooleanSupplier standby, Supplier<Optional<Undeletions>> undeletions) {
    this.control = control;
    this.standby = standby;
    this.undeletions = undeletions;
  }

  public PreparedOperation prepare(
      Operation.Undelete operation, boolean confirming, Consumer<String> progress)
      throws E2dException {
    if (standby.getAsBoolean()) {
      throw NodeControl.refused(
          "this cluster is a standby, which replicates its"
              + " primary; run e2d undelete on the primary");
    }
    CurrentCluster cluster = control.cluster();
    UndeleteTarget targets = new UndeleteTarget(control.client(), undeletions);
    Undeletions.Target target = targets.of(cluster.reading(), cluster.endpoints());
    if (cluster.own(control.seen()).isEmpty()) {
      throw NodeControl.refused(
          "this node is not a member of the cluster; run e2d undelete on a member");
    }
    return targets.planner().prepare(operation, confirming, target, progress);
  }
}
