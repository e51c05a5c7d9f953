package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.api.model.StoreStanding.Verdict;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.ChunkStore;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.Claimant.Intent;
import sh.crit.e2d.spi.owner.Claimant.Role;
import sh.crit.e2d.spi.owner.OwnerProtocol;
import sh.crit.e2d.spi.owner.Party;
import sh.crit.e2d.spi.owner.StoreOwnership;

/**
 * Runs the {@link OwnerProtocol} on this node's store, and tells backups which history they belong
 * to. Core takes the turns of a node, and {@link CompanionRounds} those of a companion. Safe for
 * several threads.
 */
public final class StoreOwner implements StoreOwnership {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOwner.class);

  /** The regular check of the backups lists the store more often. */
  private static final Duration LISTING = Duration.ofMinutes(6);

  private final KnownStore known;
  private final HistoryTracker history;
  private final Marker ownMarker;
  private final Timing timing;
  private final Consumer<BackupCause> request;
  private final Runnable newTimeline;
  private final StoreLedger ledger;
  private final OwnerProtocol protocol;
  private final OwnerProblems problems;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<Claimant> node = Optional.empty();
  private long timeline;
  private StoreStanding last = StoreStanding.VACANT;

  /** Where the next backup of a cluster goes. */
  public enum Side {
    /** To the history that restores use. */
    CONTINUES,
    /** To a new timeline, which restores use as soon as the backup is verified. */
    BEGINS,
    /** Beside the history that restores use. */
    DIVERGED
  }

  /** Finds out from which backup the cluster was restored. */
  public interface Marker extends Failures.Attempt<Optional<RestoreMarker>> {}

  /**
   * @param newTimeline is told when restores begin to use another timeline
   */
  public StoreOwner(
      KnownStore known,
      HistoryTracker history,
      Marker ownMarker,
      ChunkStore chunks,
      Timing timing,
      Consumer<BackupCause> request,
      Runnable newTimeline) {
    this.known = known;
    this.history = history;
    this.ownMarker = ownMarker;
    this.timing = timing;
    this.request = request;
    this.newTimeline = newTimeline;
    this.problems =
        new OwnerProblems(known.url(), history.witness(), new Points(new Chains(chunks), chunks));
    this.ledger = new StoreLedger(chunks, timing);
    this.protocol = new OwnerProtocol(() -> timing.elapsed().toNanos(), timing::millis);
  }

  public HistoryTracker history() {
    return history;
  }

  /** Takes a listing that was made for another purpose. */
  public void saw(Listing listing) {
    ledger.saw(listing);
  }

  @Override
  public StoreStanding turn(Claimant claimant) throws E2dException {
    node = Optional.of(claimant);
    try (Catalog catalog = known.open()) {
      return turn(catalog, claimant, ownMarker, () -> request.accept(BackupCause.OWNER_CHANGED));
    }
  }

  private StoreStanding turn(Catalog catalog, Claimant given, Marker marker, Runnable onChange)
      throws E2dException {
    return locked(
        () -> {
          StoreLedger.Transaction transaction =
              ledger.new Transaction(catalog, given.role() == Role.EMPTY ? INTERVAL : LISTING);
          Listing listing = transaction.open(last.verdict() == Verdict.ASKING);
          Claimant me =
              given.role() == Role.SERVING ? completed(catalog, listing, given, marker) : given;
          StoreStanding before = last;
          last = protocol.turn(transaction, me);
          tell(catalog, listing, before, me);
          boolean decided = before.verdict() != last.verdict() && last.verdict() != Verdict.ASKING;
          if (decided
              && me.role() == Role.SERVING
              && last.verdict() != Verdict.VACANT
              && !isCurrent(listing, me.party())
              && (before.asked() || last.asked())) {
            onChange.run();
          }
          return last;
        });
  }

  /** Adds how a cluster that serves is related to the history in the store. */
  private Claimant completed(Catalog catalog, Listing listing, Claimant me, Marker marker)
      throws E2dException {
    Party party = review(listing, me.party());
    Claimant named = new Claimant(party, me.role(), me.intent(), me.place(), me.past());
    return listing.head().isEmpty() || isCurrent(listing, party)
        ? named
        : history.witness().withOrigin(catalog, listing, named, marker);
  }

  private Party review(Listing listing, Party party) throws E2dException {
    if (timeline != 0 && timeline != listing.timeline()) {
      newTimeline.run();
    }
    timeline = listing.timeline();
    return history.review(listing, party);
  }

  private static boolean isCurrent(Listing listing, Party party) {
    return listing.head().filter(head -> head.origin().party().isSame(party)).isPresent();
  }

  private void tell(Catalog catalog, Listing listing, StoreStanding before, Claimant me)
      throws E2dException {
    if (last.verdict() == Verdict.OWNER && before.verdict() != Verdict.OWNER && before.asked()) {
      String what =
          "%s now belongs to this cluster in place of %s".formatted(known.url(), before.owner());
      LOG.warn("{}", what);
      if (me.role() == Role.DOWN) {
        known
            .status()
            .happened(
                what + ", which had replaced it; what was written to that one is missing here");
      }
    }
    if (last.verdict() != Verdict.ASKING) {
      known.status().tried(Topic.OWNERSHIP, problem(catalog, listing, me));
    }
  }

  private String problem(Catalog catalog, Listing listing, Claimant me) throws E2dException {
    if (me.role() != Role.SERVING) {
      return "";
    }
    boolean beginsTimeline = me.party().leftTimeline() != 0 && last.verdict() == Verdict.OWNER;
    return history.isDiverged() && !beginsTimeline
        ? problems.rolledBack(catalog, listing, me.party())
        : problems.of(last, me.party());
  }

  /**
   * Decides where a backup of this state goes, and waits for the answer of an owner that has to be
   * asked. The cluster whose history restores use does not depend on the record.
   *
   * @param ordered whether the operator wants restores to use this cluster
   */
  public Side side(Catalog catalog, Listing listing, Origin now, boolean ordered, Marker marker)
      throws E2dException {
    ledger.saw(listing);
    boolean current = isCurrent(listing, locked(() -> review(listing, now.party())));
    boolean diverged = history.isDiverged();
    if (listing.head().isEmpty()) {
      return Side.BEGINS;
    }
    if (current && !ordered) {
      return diverged ? Side.DIVERGED : Side.CONTINUES;
    }
    if (settle(catalog, claimant(listing, now, ordered), marker) != Verdict.OWNER) {
      return Side.DIVERGED;
    }
    return current && !diverged ? Side.CONTINUES : Side.BEGINS;
  }

  private Verdict settle(Catalog catalog, Claimant me, Marker marker) throws E2dException {
    Duration end = timing.elapsed().plus(TIME_TO_ANSWER.multipliedBy(2));
    while (true) {
      Verdict verdict = turn(catalog, me, marker, () -> {}).verdict();
      if (verdict != Verdict.ASKING || timing.elapsed().compareTo(end) >= 0) {
        return verdict;
      }
      try {
        timing.pause(ASKING_INTERVAL);
      } catch (InterruptedException e) {
        throw cancelled(e);
      }
    }
  }

  /** A member without a quorum does not show that a former owner is back. */
  private Claimant claimant(Listing listing, Origin now, boolean ordered) {
    Optional<Claimant> told = node.filter(c -> c.party().isSame(now.party()));
    boolean former =
        listing.entries().stream().anyMatch(e -> e.origin().party().isSame(now.party()));
    return told.filter(c -> former && !ordered && c.role() == Role.DOWN)
        .orElseGet(
            () ->
                new Claimant(
                    now.party().on(told.map(c -> c.party().machines()).orElse(Map.of())),
                    Role.SERVING,
                    ordered ? Intent.ORDER : Intent.CLAIM,
                    node.map(Claimant::place).orElse(Claimant.Place.UNKNOWN),
                    told.map(Claimant::past).orElse(Claimant.Past.NONE)));
  }

  /** Brings the record and the status up to date when a backup has begun a timeline. */
  public void begun(Catalog catalog, Origin stored, Marker marker) {
    try {
      Listing listing = catalog.listing();
      ledger.saw(listing);
      turn(catalog, claimant(listing, stored, false), marker, () -> {});
    } catch (E2dException e) {
      LOG.debug("the next turn brings the record of the store's owner up to date", e);
    }
  }

  /** A call that hangs on the store must not keep a backup from being interrupted. */
  private <T> T locked(Failures.Attempt<T> work) throws E2dException {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      throw cancelled(e);
    }
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  private E2dException cancelled(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new E2dException(
        ErrorCode.CANCELLED,
        "snapshot.owner",
        known.url(),
        known.url() + ": interrupted while its owner was asked",
        cause);
  }
}
