package sh.crit.e2d.snapshot.internal.service;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.BackupState.Choice;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.RevisionMark;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.ChunkStore;
import sh.crit.e2d.snapshot.internal.delta.Point;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.lease.LeaseFates;
import sh.crit.e2d.snapshot.internal.lease.LeaseStore;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.service.UnappliedChanges.Stuck;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.snapshot.RestoreMeter;

/**
 * Offers backups to core: the newest of the history, or an earlier one if that is damaged. Without
 * a history, another program's object at the published name is offered. A damaged backup is not
 * offered again until this process restarts. One with another key is, because the key must be
 * corrected: restoring an older backup instead would lose data without an order. For the same
 * reason nothing is offered after changes could not be applied, or if there are {@link Doubts}
 * about the newest state, until the operator chooses one.
 */
public final class BackupOffers implements Backups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupOffers.class);

  private final KnownStore known;
  private final boolean encrypted;
  private final Pruner pruner;
  private final Fetcher fetcher;
  private final Points points;
  private final PendingMarks marks;

  private final Map<String, String> unusable;
  private final boolean followed;

  /** Of all stores, also those that a standby follows. */
  private final AtomicLong answers;

  private final PlainBackups plain;
  private final StateReader reader;
  private final UnappliedChanges unapplied;
  private final OperatorChoice choice = new OperatorChoice();

  BackupOffers(
      KnownStore known,
      boolean encrypted,
      Pruner pruner,
      Fetcher fetcher,
      Points points,
      PendingMarks marks) {
    this(known, encrypted, pruner, fetcher, points, marks, false, new AtomicLong());
  }

  private BackupOffers(
      KnownStore known,
      boolean encrypted,
      Pruner pruner,
      Fetcher fetcher,
      Points points,
      PendingMarks marks,
      boolean followed,
      AtomicLong answers) {
    this.answers = answers;
    this.followed = followed;
    this.known = known;
    this.encrypted = encrypted;
    this.pruner = pruner;
    this.fetcher = fetcher;
    this.marks = marks;
    this.points = points;
    this.unusable = known.status().unusable();
    this.plain = new PlainBackups(encrypted);
    this.reader = new StateReader(fetcher, plain);
    this.unapplied = new UnappliedChanges(known.clock());
  }

  /** The offers of the store that a standby follows, in which nothing is deleted. */
  BackupOffers at(KnownStore other, ChunkStore chunks) {
    Points ofThatStore = new Points(new Chains(points.copies()), chunks);
    return new BackupOffers(other, encrypted, pruner, fetcher, ofThatStore, marks, true, answers);
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    return newest(logged());
  }

  private static RestoreMeter logged() {
    return RestoreMeter.untimed(line -> LOG.info("restore: {}", line));
  }

  @Override
  public Optional<Offer> newest(RestoreMeter progress) throws E2dException {
    try (Catalog catalog = known.open(silence -> answers.incrementAndGet())) {
      RestoreForecast.follow(catalog, progress);
      return points
          .copies()
          .keeping(() -> newest(catalog, marks.applyTo(catalog.confirmedListing())));
    }
  }

  /** Frees the room of changes that were downloaded for a restore that has not come. */
  void tidy() {
    points.copies().tidy();
  }

  @Override
  public long progress() {
    return answers.get();
  }

  private Optional<Offer> newest(Catalog catalog, Listing listing) throws E2dException {
    known.used().demand(catalog.store(), listing);
    // One that this node cannot use, as without its key, is missed too when it is gone.
    if (listing.entries().isEmpty()
        && listing.published().isPresent()
        && fetcher.mayBeBackup(catalog.store(), listing.published().get())) {
      known.used().remember();
    }
    List<Entry> entries = inOrder(catalog, listing);
    // An object that was replaced or deleted needs no warning.
    Set<String> there = entries.stream().map(Entry::id).collect(Collectors.toSet());
    unusable.keySet().removeIf(id -> !there.contains(PointId.parse(id).id()));
    if (listing.nothing()) {
      return Optional.empty();
    }
    List<String> reasons = new ArrayList<>();
    for (Entry entry : entries) {
      String reason = unusable.get(entry.id());
      if (reason == null) {
        return Optional.of(offer(restorable(catalog, listing, entry)));
      }
      reasons.add(reason);
    }
    reasons.addAll(listing.broken());
    throw new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED,
        "snapshot.newest",
        known.url(),
        known.url()
            + ": has backups, but none of them can be used: "
            + (reasons.isEmpty() ? "one was never completed" : reasons.get(0)));
  }

  /**
   * Returns the last state after a backup, or what is restored instead.
   *
   * @throws E2dException with the commands by which the operator chooses one
   */
  private Point restorable(Catalog catalog, Listing listing, Entry entry) throws E2dException {
    plain.beforeOffer(catalog.store(), entry);
    reportLoss(catalog, listing, entry);
    Point furthest = points.furthest(catalog, listing, entry);
    Optional<Stuck> stuck = unapplied.preventing(PointId.parse(furthest.id()));
    if (stuck.isEmpty()) {
      reportBreak(furthest);
      return decided(catalog, listing, usable(furthest));
    }
    PointId less = stuck.get().chosen().orElseThrow(stuck.get()::why);
    Point works = usable(points.at(catalog, listing, furthest.chain().base(), less));
    // The plan of the operator's order has named the doubts.
    return followed ? decided(catalog, listing, works) : works;
  }

  /** After damage the backup is tried alone, so that all nodes learn whether that is damaged. */
  private Point usable(Point state) {
    return unusable.containsKey(state.id()) ? Point.of(state.chain().base()) : state;
  }

  /** Returns the newest state if there are no doubts about it, and otherwise the chosen one. */
  private Point decided(Catalog catalog, Listing listing, Point newest) throws E2dException {
    Optional<Point> chosen = chosen(catalog, listing, newest);
    if (chosen.isPresent()) {
      return chosen.get();
    }
    Doubts doubts = Doubts.about(newest, catalog, listing, Optional.empty());
    if (doubts.warning().isEmpty()) {
      choice.withdrawUnlessFailing(newest.id());
      return newest;
    }
    String why =
        followed
            ? "backup %s %s; run e2d snapshot on the primary, or, if that is gone, restore it from %s"
                .formatted(newest.id(), doubts.warning().get(), known.url())
            : doubts.question().orElseThrow();
    choice.ask(offer(newest), why, true);
    throw new E2dException(ErrorCode.PRECONDITION_FAILED, "snapshot.newest", newest.id(), why);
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
      known.status().happened("the chosen state cannot be restored: " + e.getMessage());
      choice.forgetAnswer();
      return Optional.empty();
    }
  }

  /** Nothing else shows that a later backup has been deleted. */
  private void reportLoss(Catalog catalog, Listing listing, Entry offered) throws E2dException {
    Optional<String> gone =
        catalog
            .lastPublished()
            .filter(id -> listing.entry(id).isEmpty() && !offered.isForeign())
            .filter(id -> id.compareTo(offered.id()) > 0);
    if (gone.isPresent()) {
      String lost = "backup %s was the newest, but is gone; the earlier backup %s is used";
      known.status().happened(lost.formatted(gone.get(), offered.id()));
    }
  }

  private void reportBreak(Point furthest) {
    Optional<E2dException> broken = furthest.chain().broken();
    if (broken.isPresent()) {
      String lost = "changes after revision %d cannot be restored: %s";
      known.status().happened(lost.formatted(furthest.revision(), broken.get().getMessage()));
    }
  }

  private static List<Entry> inOrder(Catalog catalog, Listing listing) throws E2dException {
    return listing.entries().isEmpty() && listing.published().isPresent()
        ? List.of(catalog.lasting(listing.published().get()))
        : listing.bestFirst();
  }

  @Override
  public Optional<String> withheld() {
    return plain
        .withheld()
        .or(() -> choice().filter(Choice::required).map(asked -> asked.newest().id()))
        .or(() -> unapplied.lastWorking().map(PointId::toString))
        .or(plain::refused);
  }

  /** Changes that cannot be applied have to be given up first, and so has the encryption. */
  @Override
  public Optional<Choice> choice() {
    return choice
        .current()
        .filter(asked -> plain.withheld().isEmpty())
        .filter(asked -> choice.subjects().stream().noneMatch(this::isStuck));
  }

  private boolean isStuck(PointId state) {
    return unapplied.preventing(state).isPresent();
  }

  @Override
  public void release(String id) {
    PointId state = PointId.parse(id);
    Optional<Choice> asked = choice();
    boolean stuck = unapplied.lastWorking().filter(w -> w.id().equals(state.id())).isPresent();
    if (asked.isEmpty() && stuck) {
      if (unapplied.choose(state)) {
        known.status().happened("the operator chose %s, without the later writes".formatted(id));
      }
      return;
    }
    if (asked.isPresent()) {
      choice.answer(state);
      known.status().happened("the operator chose " + id);
    }
    // The backup of the question was offered, so it is encrypted if it has to be.
    if (asked.filter(q -> PointId.parse(q.newest().id()).id().equals(state.id())).isEmpty()) {
      plain.release(state.id());
    }
  }

  private static Offer offer(Point point) {
    Entry base = point.chain().base();
    // With the first term, it loses against every backup of its cluster in another node's store.
    OwnMember.Position position =
        base.isContradicted() ? new OwnMember.Position(1, 0, point.revision()) : point.position();
    return new Offer(
        point.id(),
        point.revision(),
        base.time(),
        base.verified().isPresent(),
        base.origin().clusterId(),
        position.term(),
        position.index());
  }

  @Override
  public Fetched fetch(String id, Path to) throws E2dException {
    return fetch(id, to, logged());
  }

  @Override
  public Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException {
    return fetchFor(Fetcher.Purpose.CLUSTER, id, to, progress);
  }

  @Override
  public Fetched fetchEverything(String id, Path to, RestoreMeter progress) throws E2dException {
    return fetchFor(Fetcher.Purpose.MIXED_CLUSTER, id, to, progress);
  }

  @Override
  public Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException {
    return fetchFor(Fetcher.Purpose.FIRST_TTL_CLUSTER, id, to, progress);
  }

  @Override
  public Optional<Basis> basis(String id, Instant now, boolean rewinds) throws E2dException {
    PointId wanted = PointId.parse(id);
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.confirmedListing();
      Entry base = catalog.find(listing, wanted.id());
      Point point = points.copies().keeping(() -> points.at(catalog, listing, base, wanted));
      LeaseStore records = new LeaseStore(fetcher.replayer().chunks());
      return Optional.of(LeaseFates.basis(records, catalog.store(), point, now, rewinds));
    }
  }

  @Override
  public long highestRevision() throws E2dException {
    try (Catalog catalog = known.open()) {
      return RevisionMark.highest(catalog);
    }
  }

  @Override
  public void noteRevision(long revision) throws E2dException {
    try (Catalog catalog = known.open()) {
      RevisionMark.raise(catalog, revision);
    }
  }

  private Fetched fetchFor(Fetcher.Purpose purpose, String id, Path to, RestoreMeter progress)
      throws E2dException {
    PointId wanted = PointId.parse(id);
    Optional<Stuck> before = unapplied.preventing(wanted);
    if (before.isPresent()) {
      throw before.get().why();
    }
    pruner.reserve(wanted.id());
    try (Catalog catalog = known.open()) {
      Fetched fetched = fetch(catalog, wanted, new StateReader.Target(to, purpose, progress));
      unapplied.applied(wanted);
      return fetched;
    } catch (E2dException e) {
      if (ReplayFailure.lastWorking(e).isPresent()) {
        E2dException why = unapplied.failed(e, followed);
        LOG.error("{}", why.getMessage());
        throw why;
      } else if (Failures.isDamage(e)) {
        LOG.error("backup {} is not used from now on: {}", id, e.getMessage());
        unusable.put(id, e.getMessage());
      } else if (e.code() == ErrorCode.NOT_FOUND) {
        // Another program's backup is identified by its bytes, which may have been read wrongly.
        known.cache().forgetPublished();
      }
      throw e;
    }
  }

  private Fetched fetch(Catalog catalog, PointId wanted, StateReader.Target to)
      throws E2dException {
    RestoreForecast forecast = RestoreForecast.follow(catalog, to.progress());
    Listing listing = catalog.confirmedListing();
    Entry base = catalog.find(listing, wanted.id());
    Point point = points.copies().keeping(() -> points.at(catalog, listing, base, wanted));
    forecast.found(point);
    // If the operator was not asked here, either the users are current or an order's plan told.
    Doubts doubts =
        choice.current().isPresent()
            ? Doubts.about(point, catalog, marks.applyTo(listing), Optional.empty())
            : Doubts.aboutChanges(point, marks.applyTo(listing));
    Fetched fetched = reader.fetch(catalog, listing, point, to);
    Stream.concat(
            Stream.of(base).filter(Entry::isContradicted).map(Entry::problem),
            doubts.warning().stream())
        .map(doubt -> "backup " + base.id() + " is restored, but " + doubt)
        .forEach(this::warn);
    return fetched;
  }

  private void warn(String warning) {
    LOG.warn("{}", warning);
    known.status().happened(warning);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    try (Catalog catalog = known.open()) {
      reader.probe(catalog, id, to);
    }
    pruner.reserve(PointId.parse(id).id());
  }

  @Override
  public long bytes(String id) throws E2dException {
    try (Catalog catalog = known.open()) {
      return catalog
          .confirmedListing()
          .entry(PointId.parse(id).id())
          .map(e -> e.report().database().bytes())
          .orElse(0L);
    }
  }

  @Override
  public void reject(String id, String reason) {
    LOG.error("backup {} is not used from now on: {}", id, reason);
    unusable.put(id, known.url() + ": backup " + id + " cannot be used: " + reason);
  }
}
