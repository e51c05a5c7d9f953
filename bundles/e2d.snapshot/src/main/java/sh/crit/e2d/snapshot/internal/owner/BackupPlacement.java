package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule.Head;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner.Marker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Gathers the facts for a {@link TimelineChoice}: whether a backup goes into the store's history,
 * which is the sequence of backups that restores use. This depends on whether the cluster owns the
 * store and continues that history, so both are checked first. Thread-safe.
 *
 * @param hasCore whether the core bundle reports which machines the cluster runs on, in which case
 *     a backup waits for that report
 */
public record BackupPlacement(StoreOwner owner, boolean hasCore, Timing timing) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupPlacement.class);
  private static final Duration TIMEOUT = StoreOwnership.TIME_TO_ANSWER.multipliedBy(2);

  public HistoryTracker history() {
    return owner.history();
  }

  /**
   * Decides where a backup of the given state goes. If the cluster that owns the store has to be
   * asked whether it is alive, waits for its answer.
   *
   * @param ordered whether the operator wants restores to use this cluster
   */
  public TimelineChoice choose(
      Catalog catalog, Listing listing, Origin now, boolean ordered, Marker marker)
      throws E2dException {
    owner.saw(listing);
    awaitCore(catalog);
    ClusterInstance cluster = owner.review(listing, now.instance());
    Head head = HistoryTracker.head(listing, cluster);
    HistoryRelation before = history().relation();
    boolean owns = false;
    if (TimelineChoice.needsOwnership(head, ordered)) {
      owns = settle(catalog, listing, now, ordered, marker) == Verdict.OWNER;
    } else if (head != Head.NONE) {
      confirm(catalog, listing, now, marker);
    }
    if (head != Head.NONE && owner.isOfOtherPair()) {
      throw Failures.about(
          ErrorCode.PRECONDITION_FAILED,
          "snapshot.owner",
          catalog.url(),
          "belongs to another cluster");
    }
    TimelineChoice choice = TimelineChoice.of(head, before, history().relation(), owns, ordered);
    if (choice == TimelineChoice.FORKS) {
      history().reportDivergence(listing.head().orElseThrow());
    }
    return choice;
  }

  private void awaitCore(Catalog catalog) throws E2dException {
    Duration end = timing.elapsed().plus(TIMEOUT);
    while (hasCore && owner.node().isEmpty()) {
      if (!pauseBefore(end)) {
        throw new E2dException(
            ErrorCode.REFUSED_FOR_NOW,
            "snapshot.owner",
            catalog.url(),
            "this node does not know its cluster yet; see e2d status");
      }
    }
  }

  /**
   * Checks the store's owner record again. If that fails, the backup proceeds, unless it is unknown
   * whether the cluster continues the history.
   */
  private void confirm(Catalog catalog, Listing listing, Origin now, Marker marker)
      throws E2dException {
    try {
      if (hasCore || history().isUnknown()) {
        settle(catalog, listing, now, false, marker);
      }
    } catch (E2dException e) {
      if (history().isUnknown() || e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      LOG.debug("the backup goes on without the owner's record", e);
    }
  }

  private Verdict settle(
      Catalog catalog, Listing listing, Origin now, boolean ordered, Marker marker)
      throws E2dException {
    Duration end = timing.elapsed().plus(TIMEOUT);
    Verdict verdict;
    do {
      verdict = owner.turn(catalog, participant(listing, now, ordered), marker, () -> {}).verdict();
    } while (verdict == Verdict.ASKING && pauseBefore(end));
    return verdict;
  }

  /** Pauses and returns true, or returns false without pausing if the deadline has passed. */
  private boolean pauseBefore(Duration end) throws E2dException {
    if (timing.elapsed().compareTo(end) >= 0) {
      return false;
    }
    try {
      timing.pause(StoreOwnership.ASKING_INTERVAL);
      return true;
    } catch (InterruptedException e) {
      throw owner.cancelled(e);
    }
  }

  /**
   * Describes this node for the ownership check. If its cluster has backups in the store but no
   * quorum, the role stays DOWN, because one member does not prove that a previous owner is back.
   */
  private Participant participant(Listing listing, Origin now, boolean ordered) {
    Optional<Participant> node = owner.node();
    Optional<Participant> reported = node.filter(c -> c.instance().isSame(now.instance()));
    boolean previous =
        listing.entries().stream().anyMatch(e -> e.origin().instance().isSame(now.instance()));
    return reported
        .filter(c -> previous && !ordered && c.role() == Role.DOWN)
        .orElseGet(() ->
            new Participant(
                now.instance().on(reported.map(c -> c.instance().machines()).orElse(Map.of())),
                Role.SERVING,
                ordered ? Intent.ORDER : Intent.CLAIM,
                node.map(Participant::place).orElse(Participant.Place.UNKNOWN),
                reported.map(Participant::past).orElse(Participant.Past.NONE)));
  }

  /**
   * Runs an ownership check if it is unknown whether the cluster continues the history. Returns
   * whether that is known afterwards.
   */
  public boolean identify() throws E2dException {
    Optional<Participant> node = owner.node();
    if (history().isUnknown() && node.isPresent()) {
      owner.turn(node.get());
    }
    return !history().isUnknown();
  }

  /** Updates the store's owner record and the node's status after a backup has begun a timeline. */
  public void begun(Catalog catalog, Origin stored, Marker marker) {
    try {
      Listing listing = catalog.listing();
      owner.saw(listing);
      // A clone begins a history only on an operator's command, so claim the store with the
      // authority of that command. This could not be done earlier, because an empty store has no
      // owner record.
      boolean ordered = history().inspector().isClone() && !stored.timeline().diverged();
      owner.turn(catalog, participant(listing, stored, ordered), marker, () -> {});
    } catch (E2dException e) {
      LOG.debug("the next turn brings the record of the store's owner up to date", e);
    }
  }
}
