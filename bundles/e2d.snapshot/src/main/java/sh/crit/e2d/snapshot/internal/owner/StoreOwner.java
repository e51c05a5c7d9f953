package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.model.StoreStanding;
import sh.crit.e2d.api.model.StoreStanding.Verdict;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.ChunkStore;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.Claimant.Intent;
import sh.crit.e2d.spi.owner.Claimant.Role;
import sh.crit.e2d.spi.owner.OwnerProtocol;
import sh.crit.e2d.spi.owner.OwnerRecord;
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

  private final BackupSettings settings;
  private final KnownStore known;
  private final OwnMember member;
  private final ChunkStore chunks;
  private final Timing timing;
  private final Runnable backUp;
  private final StoreLedger ledger;
  private final OwnerProtocol protocol;
  private final OwnerProblems problems;
  private final CompanionHistory companion;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<Claimant> node = Optional.empty();
  private volatile Runnable newTimeline = () -> {};
  private long timeline;
  private long suspected;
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
   * @param backUp requests a backup, because the cluster has gained or lost the store
   */
  public StoreOwner(
      BackupSettings settings,
      KnownStore known,
      OwnMember member,
      ChunkStore chunks,
      Timing timing,
      Runnable backUp) {
    this.settings = settings;
    this.known = known;
    this.member = member;
    this.chunks = chunks;
    this.timing = timing;
    this.backUp = backUp;
    this.problems = new OwnerProblems(settings, new Points(new Chains(chunks), chunks));
    this.ledger = new StoreLedger(chunks, timing);
    this.protocol = new OwnerProtocol(() -> timing.elapsed().toNanos(), timing::millis);
    this.companion = new CompanionHistory(settings.files(), member);
  }

  /** Tells a listener when restores begin to use another timeline, whoever has begun it. */
  public void onNewTimeline(Runnable listener) {
    newTimeline = listener;
  }

  /** Takes a listing that was made for another purpose. */
  public void saw(Listing listing) {
    ledger.saw(listing);
  }

  @Override
  public StoreStanding turn(Claimant claimant) throws E2dException {
    node = Optional.of(claimant);
    try (Catalog catalog = known.open()) {
      return turn(catalog, claimant, this::marker, backUp);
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

  private Optional<RestoreMarker> marker() throws E2dException {
    return RestoreMarker.of(settings.files(), member);
  }

  /** Adds how a cluster that serves is related to the history in the store. */
  private Claimant completed(Catalog catalog, Listing listing, Claimant me, Marker marker)
      throws E2dException {
    Party party = judged(listing, me.party());
    Claimant.Past past = me.past();
    if (listing.head().isPresent() && !isCurrent(listing, party)) {
      if (settings.companion()) {
        boolean exported = new ExportMarks(chunks, catalog).isOriginOf(listing, member.origin());
        past = new Claimant.Past(exported, exported, "", 0, 0);
        if (listing.lastOwnedBy(HexId.parse(party.cluster())).isEmpty()) {
          // Nothing shows that it continues a former owner with its ID.
          party = party.leaving(listing.head().get().origin().timeline().number());
        }
      } else if (listing.headOf(HexId.parse(party.cluster())).isEmpty()) {
        past = marker.run().map(found -> found.past(listing)).orElse(past);
      }
    }
    return new Claimant(party, me.role(), me.intent(), me.place(), past);
  }

  /**
   * Notes whether the cluster has left the history of its own ID. A node's cluster stays the owner
   * even so, because nobody may restore it while it serves.
   */
  private Party judged(Listing listing, Party party) throws E2dException {
    long current = listing.head().map(e -> e.origin().timeline().number()).orElse(0L);
    if (timeline != 0 && timeline != current) {
      newTimeline.run();
    }
    timeline = current;
    if (settings.companion()) {
      Origin now = member.origin();
      long before = known.cache().left();
      if (before == current && current != 0) {
        companion.leave(listing.head().orElseThrow(), now);
      }
      long after = companion.hasLeft(listing, now) ? current : 0;
      // Otherwise this would undo what the recorder has found out meanwhile.
      if (after != before) {
        known.cache().leave(after);
      }
      return now.party().leaving(known.cache().left());
    }
    Optional<Party> head =
        listing
            .history()
            .map(OwnerRecord.History::cluster)
            .filter(h -> h.cluster().equals(party.cluster()));
    boolean left =
        head.filter(party::isSame).isPresent()
            ? (known.cache().left() == current && isSameMember())
                || listing
                    .divergedHead()
                    .filter(e -> !e.time().isBefore(listing.head().orElseThrow().time()))
                    .map(e -> e.origin().party())
                    .filter(apart -> apart.isSame(party) && apart.term() <= party.term())
                    .isPresent()
            : head.filter(recovered -> recovered.term() > party.term()).isPresent();
    known.cache().leave(left ? current : 0);
    suspected = left ? suspected : 0;
    return party;
  }

  /** What the recorder has found in a damaged member ends when that is replaced. */
  private boolean isSameMember() throws E2dException {
    long before = suspected;
    suspected = member.status().memberId();
    return before == 0 || before == suspected;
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
      boolean left =
          known.cache().left() != 0 && !(settings.companion() && last.verdict() == Verdict.OWNER);
      known
          .status()
          .tried(
              Topic.OWNERSHIP,
              me.role() != Role.SERVING
                  ? ""
                  : left
                      ? problems.rolledBack(catalog, listing, me.party())
                      : problems.of(last, me.party()));
    }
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
    boolean current = isCurrent(listing, locked(() -> judged(listing, now.party())));
    boolean left = known.cache().left() != 0;
    if (listing.head().isEmpty()) {
      return Side.BEGINS;
    }
    if (current && !ordered) {
      return left ? Side.DIVERGED : Side.CONTINUES;
    }
    if (settle(catalog, claimant(listing, now, ordered), marker) != Verdict.OWNER) {
      return Side.DIVERGED;
    }
    return current && !left ? Side.CONTINUES : Side.BEGINS;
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
