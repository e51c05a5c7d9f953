package sh.crit.e2d.core.internal.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.core.internal.operation.restore.RestoreOrder;
import sh.crit.e2d.internal.operation.Order;
import sh.crit.e2d.internal.operation.PreparedOrder;

/**
 * Makes the backup before an order that cannot be undone. It reads the etcd of the node that
 * received the order, leader or not, because {@code leave} can be ordered only there. If the backup
 * fails, nothing is done, unless the operator chooses that: unlike the removal of a dead member, an
 * order can wait.
 */
final class PreOrderBackup {
  private static final int ATTEMPTS = 10;
  private static final long BETWEEN_ATTEMPTS_MILLIS = 500;

  private final PreChangeBackup preChangeBackup;
  private final NodeControl control;

  PreOrderBackup(PreChangeBackup preChangeBackup, NodeControl control) {
    this.preChangeBackup = preChangeBackup;
    this.control = control;
  }

  /** Adds the backup to the plan, so that another choice makes another plan. */
  PreparedOrder announced(Order order, PreparedOrder prepared) {
    Optional<String> effect = effect(order);
    if (effect.isEmpty()) {
      return prepared;
    }
    List<String> effects = new ArrayList<>(prepared.effects());
    effects.add(effect.get());
    return new PreparedOrder(
        prepared.basis() + effect.get(), effects, prepared.action(), prepared.grave());
  }

  private Optional<String> effect(Order order) {
    if (!order.kind().backedUp()) {
      return Optional.empty();
    }
    if (!preChangeBackup.configured()) {
      // A backup is the only way back from another version of etcd, so the operator must know
      // that there is none.
      return order.kind() == Order.Kind.UPGRADE
          ? Optional.of("no backup is taken first, because snapshot.file is not configured")
          : Optional.empty();
    }
    if (order.withoutBackup()) {
      return Optional.of("no backup is taken first");
    }
    return Optional.of(
        isDue(order)
            ? "a backup is taken first; if that fails, nothing is done"
            : "no backup is taken first, because etcd does not run on this node");
  }

  /** Whether to make a backup. Without a running etcd that is not possible. */
  boolean isDue(Order order) {
    return order.kind().backedUp()
        && !order.withoutBackup()
        && preChangeBackup.configured()
        && (order.kind() != Order.Kind.RECOVER || etcdRuns())
        && (order.kind() != Order.Kind.RESTORE || !RestoreOrder.isDown(control));
  }

  private boolean etcdRuns() {
    return control.lastSeen().filter(s -> s.etcd().running()).isPresent();
  }

  /**
   * Makes the backup.
   *
   * @return one line about the backup
   * @throws E2dException why there is none; nothing else was done either
   */
  String make(Order order, Consumer<String> progress) throws E2dException {
    try {
      // Without a quorum it is unknown how far this etcd is behind.
      long revision = order.kind() == Order.Kind.RECOVER ? 0 : revision();
      PreChangeBackup.Made made = made(revision, progress);
      return "revision " + made.revision() + " was saved in backup " + made.id();
    } catch (E2dException e) {
      throw new E2dException(
          e.code(),
          "order",
          e.subject(),
          "refused: the backup before this command failed: "
              + e.getMessage()
              + "; nothing was changed. "
              + advice(order, e),
          e);
    }
  }

  /**
   * The store refuses a backup that is behind it, which a majority that still serves would cause.
   */
  private static String advice(Order order, E2dException failure) {
    return order.kind() == Order.Kind.RECOVER && failure.code() == ErrorCode.PRECONDITION_FAILED
        ? "The other members may still serve. Only when you have made sure that they are down, continue with --without-backup"
        : "Use --without-backup to continue without one";
  }

  private long revision() throws E2dException {
    return control.cluster().reading().revision();
  }

  /** The etcd here may be a moment behind the cluster, and therefore behind the newest backup. */
  private PreChangeBackup.Made made(long revision, Consumer<String> progress) throws E2dException {
    for (int attempt = 1; ; attempt++) {
      try {
        return upTo(revision, progress);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS || revision == 0) {
          throw e;
        }
      }
      control.pause(BETWEEN_ATTEMPTS_MILLIS, "no backup was taken");
    }
  }

  private PreChangeBackup.Made upTo(long revision, Consumer<String> progress) throws E2dException {
    PreChangeBackup.Made made = preChangeBackup.make(progress);
    if (made.revision() < revision) {
      throw NodeControl.refused(
          "the etcd of this node is at revision "
              + made.revision()
              + " and the cluster at "
              + revision);
    }
    return made;
  }
}
