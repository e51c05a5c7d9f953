package sh.crit.e2d.brain.internal.bootstrap;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation.StepReport;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.EventMemory;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.ownership.RestoreTrace;

/**
 * Bootstraps a cluster from a backup (situations 3, 4 and 12). As for an empty cluster, all initial
 * members must promise (vote for) the same ballot, or bootstrap proposal. The ballot also specifies
 * the backup, and each initial member prepares its data from that backup before it starts. So there
 * are never two restored clusters, nor a restored one alongside an empty one.
 */
public final class BootstrapFromBackup {
  private BootstrapFromBackup() {}

  /** The situation of a bootstrap: with or without a backup, with one node or more. */
  public static Situation situation(RuleContext context) {
    return situation(context, BackupChoice.kind(context) == BackupState.Kind.HOLDS);
  }

  public static Situation situation(RuleContext context, boolean restores) {
    boolean alone = context.size() == 1;
    if (restores) {
      return alone ? Situation.SINGLE_RESTORES : Situation.ALL_RESTORE;
    }
    return alone ? Situation.SINGLE_FOUNDS : Situation.BOOTSTRAP_TOGETHER;
  }

  /** Delays an automatic restore while the cluster that wrote the backup may still be running. */
  public static Optional<Decision> awaitOwner(RuleContext context) {
    return BackupChoice.kind(context) == BackupState.Kind.HOLDS
            && BackupChoice.replacedClusterId(context) == 0
        ? StoreOwners.beforePromise(context)
        : Optional.empty();
  }

  /** Returns an initial member's next step in starting the cluster of the agreed ballot. */
  public static Decision carryOut(
      RuleContext context, DecisionBuilder builder, String reason, Ballot ballot) {
    if (!ballot.restores() || isReady(context, ballot)) {
      return awaitClaim(context, ballot)
          .orElseGet(() -> builder.step(NodeStatus.FOUNDING, reason, new Step.Bootstrap(ballot)));
    }
    String backup = ballot.backup();
    Step prepare = new Step.Prepare(ballot);
    return isGone(context, ballot)
        ? DecisionBuilder.alsoWaiting(
            builder.step(
                NodeStatus.WAITING,
                "backup " + backup + " is gone, and there is no other",
                prepare),
            List.of(
                WaitingState.STORE
                    .of("backup " + backup + ", or another one, in the store")
                    .with(BackupChoice.OR_EMPTY)))
        : builder.step(
            NodeStatus.RESTORING, reason + "; backup " + backup + " is being restored", prepare);
  }

  /**
   * Whether the backup was removed from the only store that had it, and nothing took its place. A
   * store whose backups were deleted is not treated as an empty store, so only the operator can
   * decide to start without a backup.
   */
  private static boolean isGone(RuleContext context, Ballot ballot) {
    return failure(context, ballot).filter(ErrorCode.NOT_FOUND::equals).isPresent()
        && KnownBackups.all(context).isEmpty()
        && !hasBegun(context, ballot);
  }

  /**
   * Whether this node abandons a restore that all initial members promised. It does so in three
   * cases: the backup is damaged or no node can read it, and another one exists; its incremental
   * backups cannot be applied; or the operator wants an empty cluster. A restore is never abandoned
   * once an initial member has data from it.
   */
  public static boolean isGivenUp(RuleContext context, Ballot agreed) {
    if (!agreed.restores() || context.state().bootstrap().committed()) {
      return false;
    }
    if (isOvertaken(context, agreed)) {
      return true;
    }
    if (isReady(context, agreed)) {
      return false;
    }
    BackupState.Kind kind = BackupChoice.kind(context);
    boolean another =
        kind == BackupState.Kind.HOLDS && !BackupChoice.wanted(context).equals(agreed.backup());
    boolean prevented =
        agreed.instead() == 0
            && (RejectedChanges.prevent(context, agreed.backup())
                || (failed(context, agreed)
                    && DoubtedStates.isPassedOver(context, agreed.backup())));
    return kind == BackupState.Kind.DISREGARDED
        || (prevented && !hasBegun(context, agreed))
        || (another
            && RejectedChanges.awaited(context).isEmpty()
            && !hasBegun(context, agreed)
            && (context.memory().restoreProgress().rejected().contains(agreed.backup())
                || (failed(context, agreed)
                    && KnownBackups.isUnavailable(context, agreed.backup()))));
  }

  /**
   * Delays etcd's start until the backup store records the new cluster as its owner. Once any
   * initial member has started, the cluster exists and needs the remaining members to start too,
   * unless another cluster replaced it before it had a quorum.
   */
  private static Optional<Decision> awaitClaim(RuleContext context, Ballot ballot) {
    if (!ballot.restores() || ballot.instead() != 0 || context.cluster().isPresent()) {
      return Optional.empty();
    }
    if (hasBegun(context, ballot)) {
      boolean replaced =
          context.store().value().filter(s -> s.trace() != RestoreTrace.NONE).isPresent();
      return StoreOwners.refuseLateMember(context, ballot)
          .or(() ->
              replaced || context.store().isPending()
                  ? StoreOwners.beforeStart(context)
                  : StoreOwners.claim(context));
    }
    // An initial member must take ownership of the store first. So wait for the store to answer,
    // unless no initial member can read the backup from its own store.
    boolean received =
        KnownBackups.best(context).isPresent()
            && KnownBackups.withoutAccess(context, ballot.backup(), ballot.founders()).size()
                == ballot.founders().size();
    return context.store().value().isEmpty() && !received
        ? Optional.of(StoreOwners.awaitStore(context))
        : StoreOwners.beforeStart(context);
  }

  /**
   * Whether the cluster that owns the backup store has come back during the restore, and may have
   * written newer backups.
   */
  private static boolean isOvertaken(RuleContext context, Ballot agreed) {
    if (agreed.instead() != 0
        || agreed.backup().startsWith(Ballot.FOLLOWED)
        || !StoreOwners.wasAsked(context)
        || hasBegun(context, agreed)) {
      return false;
    }
    return context.seen().backup().isPending()
        || (context.unreachable().isEmpty()
            && KnownBackups.best(context)
                .filter(best -> !best.id().equals(agreed.backup()))
                .isPresent());
  }

  /** Whether an initial member has data, or had data when it was last reachable. */
  private static boolean hasBegun(RuleContext context, Ballot agreed) {
    return Stream.concat(context.present().stream(), context.unreachable().stream())
        .filter(p -> p.etcdRunning() || !p.data().isAbsent())
        .anyMatch(p -> agreed.includes(p.peerUrl()));
  }

  /**
   * Whether this initial member cannot get the backup: it has rejected the backup, or has failed to
   * fetch it so often that the backoff has reached its maximum.
   */
  public static boolean isOutOfReach(RuleContext context, Ballot agreed) {
    return agreed.restores()
        && !isReady(context, agreed)
        && (context.memory().restoreProgress().rejected().contains(agreed.backup())
            || (failed(context, agreed) && EventMemory.isPersistent(context.memory())));
  }

  /** Whether the last attempt to fetch the ballot's backup failed. */
  private static boolean failed(RuleContext context, Ballot ballot) {
    return failure(context, ballot).isPresent();
  }

  private static Optional<ErrorCode> failure(RuleContext context, Ballot ballot) {
    return context
        .seen()
        .lastStep()
        .filter(r -> r.step().equals(new Step.Prepare(ballot)))
        .flatMap(StepReport::failure);
  }

  private static boolean isReady(RuleContext context, Ballot ballot) {
    return context.memory().restoreProgress().prepared().equals(ballot.token());
  }

  /** Marks the cluster as restored, once. Only the leader's node does this. */
  public static Optional<Decision> mark(RuleContext context, ClusterReading cluster) {
    return context
        .state()
        .bootstrap()
        .current()
        .filter(Ballot::restores)
        .filter(b -> context.state().bootstrap().committed())
        .filter(b -> !context.memory().restoreProgress().marked().equals(b.token()))
        .filter(b -> cluster.leaderId() == context.data().memberId())
        .filter(b -> context.readingIsAfterLastStep())
        .map(b ->
            new DecisionBuilder(context, situation(context, true))
                .step(
                    NodeStatus.RUNNING, markReason(context, b), new Step.MarkRestored(cluster, b)));
  }

  /**
   * Returns the reason to show for marking the cluster as restored. Each later leader repeats that
   * step, and must not report the old restore as a new one.
   */
  private static String markReason(RuleContext context, Ballot ballot) {
    long age = context.nowNanos() - context.etcd().process().sinceNanos();
    return context.memory().bootstrappedHere() && age < TimeUnit.MINUTES.toNanos(1)
        ? "the cluster was restored from backup " + ballot.backup()
        : "etcd has a quorum; as the leader, this node checks e2d's own keys";
  }
}
