package sh.crit.e2d.core.internal.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.core.internal.operation.restore.RestoreOperation;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Takes a backup before an operation that cannot be undone. The backup is read from the local etcd,
 * even on a follower, because {@code leave} can be requested only on the leaving node. If the
 * backup fails, the operation is refused, unless the operator asks to skip the backup. Refusing is
 * acceptable because an operation can wait, unlike the removal of a dead member.
 */
final class PreOperationBackup {
  private static final int ATTEMPTS = 10;
  private static final long BETWEEN_ATTEMPTS_MILLIS = 500;

  private final PreChangeBackup preChangeBackup;
  private final NodeControl control;

  PreOperationBackup(PreChangeBackup preChangeBackup, NodeControl control) {
    this.preChangeBackup = preChangeBackup;
    this.control = control;
  }

  /**
   * Adds a line about the backup to the plan, so that a plan with a backup differs from one
   * without.
   */
  PreparedOperation announced(Operation operation, PreparedOperation prepared) {
    Optional<String> effect = effect(operation);
    if (effect.isEmpty()) {
      return prepared;
    }
    List<String> effects = new ArrayList<>(prepared.effects());
    effects.add(effect.get());
    return new PreparedOperation(
        prepared.basis() + effect.get(), effects, prepared.action(), prepared.grave());
  }

  private Optional<String> effect(Operation operation) {
    if (!operation.kind().backedUp()) {
      return Optional.empty();
    }
    if (!preChangeBackup.configured()) {
      // Tell the operator that an etcd upgrade has no backup, because a rollback needs one.
      return operation.kind() == Operation.Kind.UPGRADE
          ? Optional.of("no backup is taken first, because snapshot.file is not configured")
          : Optional.empty();
    }
    if (operation.withoutBackup()) {
      return Optional.of("no backup is taken first");
    }
    return Optional.of(
        isDue(operation)
            ? "a backup is taken first; if that fails, nothing is done"
            : "no backup is taken first, because etcd does not run on this node");
  }

  /** Whether to take a backup before the operation. A backup needs a running etcd. */
  boolean isDue(Operation operation) {
    return operation.kind().backedUp()
        && !operation.withoutBackup()
        && preChangeBackup.configured()
        && (operation.kind() != Operation.Kind.RECOVER || etcdRuns())
        && (operation.kind() != Operation.Kind.RESTORE || !RestoreOperation.isDown(control));
  }

  private boolean etcdRuns() {
    return control.lastSeen().filter(s -> s.etcd().running()).isPresent();
  }

  /**
   * Takes the backup.
   *
   * @return one line that describes the backup
   * @throws E2dException if the backup failed; nothing has been changed in that case
   */
  String make(Operation operation, Consumer<String> progress) throws E2dException {
    try {
      // The backup must include the cluster's current revision, except before a recovery: without a
      // quorum, that revision is unknown.
      long revision = operation.kind() == Operation.Kind.RECOVER ? 0 : revision();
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
              + advice(operation, e),
          e);
    }
  }

  /**
   * Returns advice for a failed backup. The backup store refuses a backup that is older than those
   * it holds. Before a recovery, this suggests that a majority of the members still serves.
   */
  private static String advice(Operation operation, E2dException failure) {
    return operation.kind() == Operation.Kind.RECOVER
            && failure.code() == ErrorCode.PRECONDITION_FAILED
        ? "The other members may still serve. Only when you have made sure that they are down, continue with --without-backup"
        : "Use --without-backup to continue without one";
  }

  private long revision() throws E2dException {
    return control.cluster().reading().revision();
  }

  /**
   * Takes the backup with retries, because the local etcd may briefly lag behind the cluster, and
   * even behind the newest stored backup.
   */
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
