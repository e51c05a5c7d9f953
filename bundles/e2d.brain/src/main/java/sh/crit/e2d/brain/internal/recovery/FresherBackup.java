package sh.crit.e2d.brain.internal.recovery;

import java.util.Optional;
import sh.crit.e2d.brain.internal.bootstrap.DoubtedStates;
import sh.crit.e2d.brain.internal.bootstrap.KnownBackups;
import sh.crit.e2d.brain.internal.bootstrap.RejectedChanges;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState.Offer;

/**
 * Finds a backup that is more recent than the data that remains after a quorum loss. It compares
 * Raft log positions rather than revisions, because a revision reflects only applied entries, and
 * the remaining log may hold more. A later position in the log of one cluster includes all earlier
 * ones.
 */
final class FresherBackup {
  private FresherBackup() {}

  /**
   * Returns a backup that is more recent than the survivor's data; empty if there is none, or no
   * backup store answers. A backup that this node has verified is considered even if its store has
   * stopped answering. A rejected backup is ignored, because the cluster can continue with the
   * survivor's data.
   */
  static Optional<Offer> than(RuleContext context, QuorumLossDetector.Survivor freshest) {
    return ahead(context, freshest)
        .filter(o -> DoubtedStates.awaitedForItself(context, o).isEmpty());
  }

  private static Optional<Offer> ahead(RuleContext context, QuorumLossDetector.Survivor freshest) {
    return KnownBackups.best(
        KnownBackups.usable(context)
            .filter(offer -> offer.clusterId() == freshest.data().clusterId())
            .filter(offer -> isAhead(offer, freshest)));
  }

  /** Whether this node has verified the backup. */
  static boolean isVerified(RuleContext context, Offer backup) {
    return context.memory().restoreProgress().proven().filter(backup::equals).isPresent();
  }

  /**
   * Returns what to wait for before it is known whether a more recent backup exists: a store, a
   * node or the operator's choice. Empty if there is nothing to wait for.
   */
  static Optional<Awaited> unknown(RuleContext context, QuorumLossDetector.Survivor freshest) {
    boolean proven = context.memory().restoreProgress().proven().isPresent();
    Optional<Awaited> choice =
        RejectedChanges.awaited(context)
            .or(() ->
                ahead(context, freshest).flatMap(o -> DoubtedStates.awaitedForItself(context, o)));
    if (choice.isPresent()) {
      return choice;
    }
    if (context.seen().backup().value().isEmpty() && !proven) {
      return Optional.of(
          WaitingState.STORE.of(
              "the backup store, which may have a more recent backup: "
                  + context.seen().backup().problem()));
    }
    return KnownBackups.withUnreadStore(context)
        .map(p ->
            WaitingState.OTHER_NODE.of(
                p.name() + KnownBackups.announcement(p) + ", as one may be more recent"))
        .findFirst();
  }

  /** Whether the backup is verified, and is ahead of the survivor's log. */
  private static boolean isAhead(Offer offer, QuorumLossDetector.Survivor survivor) {
    long term = survivor.data().lastTerm();
    return offer.verified()
        && (offer.term() > term
            || (offer.term() == term && offer.index() > survivor.data().index()));
  }
}
