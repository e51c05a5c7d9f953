package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.node.Participant.Role;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * Runs the {@link OwnerProtocol}, which decides which cluster owns this node's backup store, and
 * reports the results to the {@link HistoryTracker}. Each step of the protocol is called a turn. On
 * a node, the core bundle triggers the turns; on a companion, {@link CompanionRounds} does.
 * Thread-safe.
 */
public final class StoreOwner implements StoreOwnership {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOwner.class);

  /** The maximum age of a reused listing. The periodic backup check lists the store more often. */
  private static final Duration LISTING = Duration.ofMinutes(6);

  private final KnownStore known;
  private final HistoryTracker history;
  private final Marker ownMarker;
  private final Timing timing;
  private final Consumer<BackupCause> request;
  private final Runnable newTimeline;
  private final StoreLedger ledger;
  private final BookmarkFile bookmark;
  private final PreviousStores previous;
  private final OwnerProtocol protocol;
  private final OwnerProblems problems;
  private final StoreSlot slot;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Optional<Participant> node = Optional.empty();
  private Duration askingSince = Duration.ZERO;
  private long timeline;
  private boolean diverged;
  private volatile Ownership last = Ownership.VACANT;

  /** Finds out from which backup the cluster was restored. */
  public interface Marker extends Failures.Attempt<Optional<RestoreMarker>> {}

  /**
   * @param newTimeline called when the cluster's next backups may belong to a different timeline
   *     (sequence of backups) than its previous ones
   */
  public StoreOwner(
      KnownStore known,
      HistoryTracker history,
      Marker ownMarker,
      ChunkStore chunks,
      Timing timing,
      BackupSettings settings,
      Consumer<BackupCause> request,
      Runnable newTimeline) {
    this.known = known;
    this.history = history;
    this.ownMarker = ownMarker;
    this.timing = timing;
    this.request = request;
    this.slot = settings.slot();
    NodeFiles files = settings.files();
    this.bookmark = new BookmarkFile(slot.own(files.ownerBookmark()), timing);
    this.previous =
        new PreviousStores(files.home().resolve("owned-stores.json"), known, slot, chunks, timing);
    this.newTimeline = newTimeline;
    this.problems =
        new OwnerProblems(known.url(), history.inspector(), new Points(new Chains(chunks), chunks));
    this.ledger = new StoreLedger(chunks, timing, known.status().contact());
    this.protocol = new OwnerProtocol(() -> timing.elapsed().toNanos(), timing::millis);
    slot.showOwner(protocol::seen);
  }

  /** Whether the last turn has found that the store belongs to a cluster with another partner. */
  public boolean isOfOtherPair() {
    return last.finding() == Ownership.Finding.OTHER_PAIR;
  }

  public HistoryTracker history() {
    return history;
  }

  /** Caches a listing that was made for another purpose. */
  public void saw(Listing listing) {
    ledger.saw(listing);
  }

  @Override
  public Ownership turn(Participant participant) throws E2dException {
    describe(participant);
    known.status().contact().begin();
    try (Catalog catalog = known.open()) {
      return turn(catalog, participant, ownMarker, () -> request.accept(BackupCause.OWNER_CHANGED));
    } catch (E2dException e) {
      known.status().contact().failed(e.getMessage());
      throw e;
    }
  }

  /**
   * Saves the participant as the description of this node, unless its intent is PROBE or ORDER.
   * Returns whether it was saved.
   */
  boolean describe(Participant participant) {
    boolean regular = participant.intent() != Intent.PROBE && participant.intent() != Intent.ORDER;
    if (regular) {
      node = Optional.of(participant);
      history.reportPlace(participant.place());
    }
    return regular;
  }

  boolean hasListed() {
    return ledger.hasListing();
  }

  /**
   * See {@link OwnerProtocol#answer}. Unlike a turn, this reports nothing to the HistoryTracker.
   */
  Optional<Ownership> answer(Participant me) throws E2dException {
    if (history.inspector().isClone()) {
      return Optional.empty();
    }
    try (Catalog catalog = known.open()) {
      return locked(() -> protocol.answer(ledger.new Transaction(catalog, LISTING), me));
    }
  }

  /** Returns the description of this node that {@code describe} saved last. */
  Optional<Participant> node() {
    return node;
  }

  Ownership turn(Catalog catalog, Participant given, Marker marker, Runnable onChange)
      throws E2dException {
    return locked(() -> {
      StoreLedger.Transaction transaction =
          ledger.new Transaction(catalog, given.role() == Role.EMPTY ? INTERVAL : LISTING);
      boolean probes = given.intent() == Intent.PROBE;
      Listing listing = transaction.open(probes || last.verdict() == Verdict.ASKING);
      Participant me = given.with(review(listing, given.instance()));
      boolean newcomer =
          me.role() == Role.SERVING
              && listing.head().isPresent()
              && !isCurrent(listing, me.instance());
      if (newcomer) {
        me = history.inspector().withOrigin(catalog, listing, me, marker);
      }
      Partner partner = slot.partner();
      Ownership ownership = protocol.turn(transaction, me, partner);
      if (probes) {
        return ownership;
      }
      Ownership before = last;
      last = ownership;
      history.reportOwnership(listing, me, last, partner.exists());
      bookmark.update(catalog, me, last.verdict(), ledger.last());
      if (last.isOwner() && me.role() == Role.SERVING && me.knowsMachines() && !slot.isSecond()) {
        previous.owns(me, listing, ledger.last().map(OwnerObject.Stored::record));
      }
      updateStatus(catalog, listing, before, me);
      boolean decided = before.verdict() != last.verdict() && last.verdict() != Verdict.ASKING;
      if (newcomer && decided && (before.asked() || last.asked())) {
        onChange.run();
      }
      return last;
    });
  }

  /** See {@link HistoryTracker#review}. */
  ClusterInstance review(Listing listing, ClusterInstance instance) throws E2dException {
    return locked(() -> {
      ClusterInstance named = history.review(listing, instance);
      if (timeline != 0 && (timeline != listing.timeline() || diverged != history.isDiverged())) {
        newTimeline.run();
      }
      timeline = listing.timeline();
      diverged = history.isDiverged();
      return named;
    });
  }

  static boolean isCurrent(Listing listing, ClusterInstance instance) {
    return listing.head().filter(head -> head.origin().instance().isSame(instance)).isPresent();
  }

  private void updateStatus(Catalog catalog, Listing listing, Ownership before, Participant me)
      throws E2dException {
    if (last.verdict() == Verdict.OWNER && before.verdict() != Verdict.OWNER && before.asked()) {
      String what =
          "%s now belongs to this cluster instead of %s".formatted(known.url(), before.owner());
      LOG.warn("{}", what);
      if (me.role() == Role.DOWN) {
        known
            .status()
            .reportIncident(
                what + ", which had replaced it; the writes to that cluster are missing here");
      }
    }
    ledger
        .last()
        .map(OwnerObject.Stored::record)
        .ifPresent(record ->
            known
                .status()
                .recordResult(
                    Topic.LEFT_STORE,
                    last.isOwner() && record.usedSinceMove() ? record.movedTo() : ""));
    if (last.verdict() != Verdict.ASKING) {
      known.status().recordResult(Topic.OWNERSHIP, problem(catalog, listing, me));
    } else if (before.verdict() != Verdict.ASKING || me.role() != Role.SERVING) {
      askingSince = timing.elapsed();
    } else if (timing.elapsed().minus(askingSince).compareTo(TIME_TO_ANSWER.multipliedBy(4)) > 0) {
      known.status().recordResult(Topic.OWNERSHIP, problems.undecided(last));
    }
  }

  private String problem(Catalog catalog, Listing listing, Participant me) throws E2dException {
    if (me.role() != Role.SERVING) {
      return "";
    }
    if (isOfOtherPair()) {
      return problems.ofOtherPair(last);
    }
    if (history.inspector().isClone()) {
      return problems.cloned();
    }
    boolean beginsTimeline = me.instance().hasLeftTimeline() && last.verdict() == Verdict.OWNER;
    boolean replaced = history.relation().is(HistoryRelation.Reason.REPLACED);
    return history.isDiverged() && !beginsTimeline && !replaced
        ? problems.rolledBack(catalog, listing, me.instance())
        : problems.of(last, me.instance());
  }

  /**
   * Runs work under the lock. Waiting is interruptible, so that a backup can be interrupted even
   * while another call hangs on the store.
   */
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

  E2dException cancelled(InterruptedException cause) {
    String message = known.url() + ": interrupted while waiting for the store's owner to answer";
    return Failures.interrupted("snapshot.owner", known.url(), message, cause);
  }
}
