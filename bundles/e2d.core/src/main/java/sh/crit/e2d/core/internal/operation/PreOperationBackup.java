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
 * Takes the backup before an operation that cannot be undone. The backup is read from the local
 * etcd, even on a follower, because {@code leave} can be requested only on the leaving node. If the
 * backup fails, the operation is refused unless the operator skips the backup: unlike the removal
 * of a dead member, an operation can wait.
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

  /** Adds the backup to the plan, so that a plan with a backup differs from one without. */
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
      // Only a backup allows rolling back an etcd upgrade, so the operator must know that there is
      // none.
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

  /** Whether to make a backup. Without a running etcd that is not possible. */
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
   * Makes the backup.
   *
   * @return one line about the backup
   * @throws E2dException why there is none; nothing else was done either
   */
  String make(Operation operation, Consumer<String> progress) throws E2dException {
    try {
      // A recovery requires no minimum revision: without a quorum, it is unknown how far this etcd
      // is behind.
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
   * Returns advice for a failed backup. The store refuses a backup that is older than its contents,
   * which would happen if a majority still serves.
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
   * therefore behind the newest backup.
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
