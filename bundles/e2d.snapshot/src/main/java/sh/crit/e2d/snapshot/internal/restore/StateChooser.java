package sh.crit.e2d.snapshot.internal.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Backups.Offer;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.restore.UnappliedChanges.Stuck;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * Chooses the state (a backup plus its later changes) that is offered for a restore: the newest
 * state, or an earlier one if the newest is damaged. If the store has no e2d backups, another
 * tool's backup at the store's URL is offered.
 *
 * <p>A damaged backup is not offered again until this process restarts. A backup that needs another
 * encryption key, or that the store fails to serve, is offered again, because that can be fixed.
 * Restoring an older backup instead would lose data without the operator's consent. For the same
 * reason, nothing is offered until the operator chooses a state if changes could not be applied, or
 * if there are {@link Doubts} about the newest state, or {@link LaterData}. Thread-safe.
 */
final class StateChooser {
  private static final Logger LOG = LoggerFactory.getLogger(StateChooser.class);
  private static final String OPERATION = "snapshot.newest";

  private final KnownStore known;
  private final Points points;
  private final LaterData laterData;
  private final PlainBackups plain;
  private final boolean followed;
  private final Map<String, String> unusable;
  private final UnappliedChanges unapplied;
  private final OperatorChoice choice = new OperatorChoice();

  private volatile Optional<Offer> offered = Optional.empty();

  /**
   * @param followed whether a standby reads this store from its primary, in which case the operator
   *     is never asked to choose a state
   */
  StateChooser(
      KnownStore known, Points points, LaterData laterData, PlainBackups plain, boolean followed) {
    this.known = known;
    this.points = points;
    this.laterData = laterData;
    this.plain = plain;
    this.followed = followed;
    this.unusable = known.status().unusable();
    this.unapplied = new UnappliedChanges(known.clock());
  }

  /** See {@link Backups#newest}. */
  Optional<Offer> newest(Catalog catalog, Listing listing) throws E2dException {
    List<Entry> entries = inOrder(catalog, listing);
    // Forget the problems of backups that were replaced or deleted, which need no warning.
    Set<String> there = entries.stream().map(Entry::id).collect(Collectors.toSet());
    unusable.keySet().removeIf(id -> !there.contains(PointId.parse(id).id()));
    if (listing.nothing()) {
      return Optional.empty();
    }
    String marker = catalog.names().rescueMarker();
    if (!listing.broken().isEmpty() && catalog.store().find(marker).isPresent()) {
      throw Failures.about(
          ErrorCode.PRECONDITION_FAILED,
          OPERATION,
          catalog.store().url(marker),
          "the rescue into this store is incomplete; repeat it, or delete this object to accept the loss");
    }
    List<String> reasons = new ArrayList<>();
    for (Entry entry : entries) {
      String reason = unusable.get(entry.id());
      if (reason == null) {
        Optional<Offer> best = Optional.of(offer(restorable(catalog, listing, entry)));
        offered = best;
        return best;
      }
      reasons.add(reason);
    }
    reasons.addAll(listing.broken());
    throw Failures.about(
        ErrorCode.SNAPSHOT_DAMAGED,
        OPERATION,
        known.url(),
        "has backups, but none of them can be used: "
            + (reasons.isEmpty() ? "one was never completed" : reasons.get(0)));
  }

  /**
   * Returns the last state that a backup and its changes reach, or the state chosen instead.
   *
   * @throws E2dException if the operator must choose a state; the message lists the commands
   */
  private Point restorable(Catalog catalog, Listing listing, Entry entry) throws E2dException {
    plain.beforeOffer(catalog.store(), entry);
    reportLoss(catalog, listing, entry);
    Point furthest;
    try {
      furthest = points.furthest(catalog, listing, entry);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      Point alone = Point.of(entry);
      return chosen(catalog, listing, alone).orElseThrow(() -> offering(offer(alone), e, alone));
    }
    Optional<Stuck> stuck = unapplied.preventing(PointId.parse(furthest.id()));
    if (stuck.isEmpty()) {
      reportBreak(furthest);
      return decided(catalog, listing, usable(furthest));
    }
    PointId less = stuck.get().chosen().orElseThrow(stuck.get()::why);
    Point lastUsable = usable(points.at(catalog, listing, furthest.chain().base(), less));
    // Only a standby checks for doubts here. If the operator chose the state, the plan of the
    // restore command has already listed them.
    return followed ? decided(catalog, listing, lastUsable) : lastUsable;
  }

  /**
   * Returns the state, or only its backup without the changes if the state is damaged. All nodes
   * then learn whether the backup itself is damaged.
   */
  private Point usable(Point state) {
    return unusable.containsKey(state.id()) ? Point.of(state.chain().base()) : state;
  }

  /** Returns the operator's choice, or else the newest state. Throws if doubts require a choice. */
  private Point decided(Catalog catalog, Listing listing, Point newest) throws E2dException {
    Optional<Point> chosen = chosen(catalog, listing, newest);
    if (chosen.isPresent()) {
      return chosen.get();
    }
    Doubts doubts = Doubts.about(newest, catalog, listing, Optional.empty());
    Optional<String> question = followed ? ofStandby(doubts) : question(catalog, listing, doubts);
    if (question.isEmpty()) {
      choice.withdrawUnlessFailing(newest.id());
      return newest;
    }
    choice.ask(offer(newest), question.get(), true);
    throw new E2dException(ErrorCode.PRECONDITION_FAILED, OPERATION, newest.id(), question.get());
  }

  private Optional<String> question(Catalog catalog, Listing listing, Doubts doubts)
      throws E2dException {
    Optional<String> later = laterData.question(catalog, listing, doubts.state());
    return Stream.concat(later.stream(), doubts.question().stream())
        .reduce((one, other) -> one + ". Also, " + other);
  }

  /**
   * A standby may restore outdated users and roles, because it does not serve clients, and it still
   * has to be ready for a failover.
   */
  private Optional<String> ofStandby(Doubts doubts) {
    return doubts
        .warning()
        .filter(any -> doubts.suspect().isPresent())
        .map(why ->
            "backup %s %s; run e2d snapshot on the primary, or, if the primary is lost, restore it from %s"
                .formatted(doubts.state().id(), why, known.url()));
  }

  private Optional<Point> chosen(Catalog catalog, Listing listing, Point newest)
      throws E2dException {
    Optional<PointId> state = choice.chosenOver(offer(newest));
    Optional<Entry> base =
        state.flatMap(id -> listing.entry(id.id())).filter(e -> !unusable.containsKey(e.id()));
    if (base.isEmpty()) {
      choice.forgetAnswer();
      return Optional.empty();
    }
    plain.beforeOffer(catalog.store(), base.get());
    Optional<Stuck> stuck = unapplied.preventing(state.get());
    PointId wanted =
        stuck.isEmpty() ? state.get() : stuck.get().chosen().orElseThrow(stuck.get()::why);
    try {
      return Optional.of(usable(points.at(catalog, listing, base.get(), wanted)));
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.SNAPSHOT_DAMAGED);
      known.status().reportIncident("the chosen state cannot be restored: " + e.getMessage());
      choice.forgetAnswer();
      return Optional.empty();
    }
  }

  /**
   * Reports if a backup newer than the offered one was deleted, which would go unnoticed otherwise.
   */
  private void reportLoss(Catalog catalog, Listing listing, Entry offered) throws E2dException {
    Optional<String> gone =
        catalog
            .lastPublished()
            .filter(id -> listing.entry(id).isEmpty() && !offered.isForeign())
            .filter(id -> id.compareTo(offered.id()) > 0);
    if (gone.isPresent()) {
      String lost = "backup %s was the newest, but is gone; the earlier backup %s is used";
      known.status().reportIncident(lost.formatted(gone.get(), offered.id()));
    }
  }

  private void reportBreak(Point furthest) {
    Optional<E2dException> broken = furthest.chain().broken();
    if (broken.isPresent()) {
      String lost = "changes after revision %d cannot be restored: %s";
      known.status().reportIncident(lost.formatted(furthest.revision(), broken.get().getMessage()));
    }
  }

  private static List<Entry> inOrder(Catalog catalog, Listing listing) throws E2dException {
    return listing.entries().isEmpty() && listing.published().isPresent()
        ? List.of(catalog.lasting(listing.published().get()))
        : listing.bestFirst();
  }

  static Offer offer(Point point) {
    Entry base = point.chain().base();
    // A backup whose data differs from the majority's is offered with Raft term 1, so that it ranks
    // below every backup of the same cluster that another node offers from its own store.
    OwnMember.Position position =
        base.isContradicted() ? new OwnMember.Position(1, 0, point.revision()) : point.position();
    return new Offer(
        point.id(),
        point.revision(),
        base.time(),
        base.verified().isPresent(),
        base.origin().clusterId(),
        position.term(),
        position.index(),
        base.origin().timeline().follows());
  }

  /** Whether this state was the last to be offered. */
  boolean hasOffered(PointId state) {
    return offered.filter(last -> last.id().equals(state.toString())).isPresent();
  }

  /** See {@link Backups#withheld}. */
  Optional<String> withheld() {
    return plain
        .withheld()
        .or(() -> choice().filter(Choice::required).map(asked -> asked.newest().id()))
        .or(() -> unapplied.lastWorking().map(PointId::toString))
        .or(plain::refused);
  }

  /**
   * Returns the open question about which state to restore. The question is hidden while the
   * operator still has to decide about an unencrypted backup, or about changes that cannot be
   * applied.
   */
  Optional<Choice> choice() {
    return choice
        .current()
        .filter(asked -> plain.withheld().isEmpty())
        .filter(asked ->
            choice.subjects().stream()
                .flatMap(state -> unapplied.preventing(state).stream())
                .allMatch(stuck -> stuck.chosen().isPresent()));
  }

  /** See {@link Backups#release}. */
  void release(PointId state) {
    if (unapplied.preventing(state).isPresent()) {
      return;
    }
    Optional<Choice> asked = choice.current();
    choice.answer(state);
    if (unapplied.choose(state)) {
      known
          .status()
          .reportIncident("the operator chose %s, without the later writes".formatted(state));
    } else if (asked
        .filter(q -> PointId.parse(q.newest().id()).id().equals(state.id()))
        .isEmpty()) {
      // Allow the chosen backup to be unencrypted, unless it is the backup that the question is
      // about. That backup has already passed the encryption check.
      plain.release(state.id());
    }
  }

  /** Refuses a state whose changes have already failed to apply. */
  void requireUntried(PointId state) throws E2dException {
    Optional<Stuck> stuck = unapplied.preventing(state);
    if (stuck.isPresent()) {
      throw stuck.get().why();
    }
  }

  /**
   * After a backup with its changes has failed, refuses to restore that backup alone if an earlier
   * backup and its changes reach a later revision. The backup alone might succeed, because its
   * database can be intact even if its object is not the one that the changes refer to.
   */
  void requireBest(Catalog catalog, Listing listing, Point state) throws E2dException {
    Optional<String> failed =
        unusable.entrySet().stream()
            .filter(each -> each.getKey().startsWith(state.id() + "@"))
            .map(Map.Entry::getValue)
            .findFirst();
    if (failed.isPresent()
        && earlier(catalog, listing, state.chain().base())
            .filter(other -> other.chain().base().sameTimeline(state.chain().base()))
            .filter(other -> other.revision() > state.revision())
            .isPresent()) {
      throw new E2dException(ErrorCode.SNAPSHOT_DAMAGED, OPERATION, state.id(), failed.get());
    }
  }

  void fetched(PointId state) {
    unapplied.applied(state);
  }

  /** Prevents a state with unusable content from being offered again. */
  void reject(String state, String why) {
    unusable.put(state, why);
  }

  /** Records a {@link ReplayFailure}, and returns it in the form shown to the operator. */
  E2dException unapplied(E2dException failure) {
    return unapplied.failed(failure, followed);
  }

  /**
   * Adds a command for restoring an earlier state to the message of a failure that may be
   * permanent.
   *
   * @param ofChanges whether the failure concerns the changes, and the backup itself was read
   */
  E2dException withSkipAdvice(
      Catalog catalog, Listing listing, Point state, E2dException why, boolean ofChanges) {
    Optional<Offer> newest = offered.filter(last -> last.id().equals(state.id()));
    Optional<Point> instead =
        ofChanges && state.replays()
            ? Optional.of(Point.of(state.chain().base()))
            : earlier(catalog, listing, state.chain().base());
    return newest.isEmpty() || instead.isEmpty() ? why : offering(newest.get(), why, instead.get());
  }

  private E2dException offering(Offer newest, E2dException why, Point instead) {
    if (followed) {
      return why;
    }
    String line =
        "%s; e2d keeps retrying. If you cannot fix this, restore an earlier state: e2d restore %s"
            .formatted(why.getMessage(), instead.id());
    if (choice.current().filter(asked -> asked.required() || asked.made()).isEmpty()) {
      choice.ask(newest, line, false);
    }
    return Failures.reworded(why, line);
  }

  /** Returns the last state that the next backup in restore order reaches with its changes. */
  private Optional<Point> earlier(Catalog catalog, Listing listing, Entry backup) {
    Optional<Entry> next =
        listing.bestFirst().stream()
            .dropWhile(e -> !e.id().equals(backup.id()))
            .skip(1)
            .filter(e -> !unusable.containsKey(e.id()))
            .findFirst();
    try {
      return next.isEmpty()
          ? Optional.empty()
          : Optional.of(points.furthest(catalog, listing, next.get()));
    } catch (E2dException e) {
      LOG.debug("the changes after an earlier backup cannot be read", e);
      return next.map(Point::of);
    }
  }
}
