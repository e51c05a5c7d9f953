package sh.crit.e2d.snapshot.internal.service;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.BackupProblems;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.RevisionMark;
import sh.crit.e2d.snapshot.internal.catalog.SuspectChanges;
import sh.crit.e2d.snapshot.internal.delta.ChainFolder;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.ChunkStore;
import sh.crit.e2d.snapshot.internal.delta.Point;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.lease.LeaseFates;
import sh.crit.e2d.snapshot.internal.lease.LeaseStore;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.snapshot.RestoreMeter;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Offers backups to core: the newest of the history, or an earlier one if that is damaged. Without
 * a history, another program's object at the published name is offered. A damaged backup is not
 * offered again until this process restarts. One with another key is, because the key must be
 * corrected: restoring an older backup instead would lose data without an order. For the same
 * reason nothing is offered after changes could not be applied, until the operator chooses a state.
 */
public final class BackupOffers implements Backups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupOffers.class);

  /** After this time a replay is tried again whose failure may have been the machine's fault. */
  private static final Duration PAUSE = Duration.ofMinutes(2);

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

  private volatile Optional<String> withheld = Optional.empty();
  private volatile Optional<String> refused = Optional.empty();
  private volatile String released = "";
  private volatile Optional<Stuck> stuck = Optional.empty();

  /**
   * Changes that cannot be applied.
   *
   * @param works the last state before them
   * @param chosen what is restored instead; empty until the operator has said so
   */
  private record Stuck(PointId works, E2dException why, Optional<PointId> chosen, Instant since) {
    /** Whether there is no point in another attempt now. */
    boolean lasts(Instant now) {
      boolean refused = why.getCause() instanceof E2dException cause && Failures.isDamage(cause);
      return refused
          || chosen.isPresent()
          || Duration.between(since, now).abs().compareTo(PAUSE) < 0;
    }

    boolean prevents(PointId state) {
      return state.id().equals(works.id())
          && state.revision().orElse(0) > works.revision().orElse(0);
    }
  }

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
        requireEncrypted(catalog, entry);
        reportLoss(catalog, listing, entry);
        Point best = applicable(catalog, listing, points.furthest(catalog, listing, entry));
        return Optional.of(offer(unusable.containsKey(best.id()) ? Point.of(entry) : best));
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
   * Returns the state itself unless its changes cannot be applied, and then the chosen one.
   *
   * @throws E2dException with the command that chooses one
   */
  private Point applicable(Catalog catalog, Listing listing, Point furthest) throws E2dException {
    Optional<Stuck> found = preventing(PointId.parse(furthest.id()));
    if (found.isEmpty()) {
      reportBreak(furthest);
      return furthest;
    }
    if (found.get().chosen().isEmpty()) {
      throw found.get().why();
    }
    return points.at(catalog, listing, furthest.chain().base(), found.get().chosen().get());
  }

  private Optional<Stuck> preventing(PointId state) {
    return stuck.filter(s -> s.prevents(state) && s.lasts(known.clock().instant()));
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

  /**
   * Refuses plain backups if encryption is configured: anybody who can write to the store could
   * choose the cluster's content with one.
   */
  private void requireEncrypted(Catalog catalog, Entry entry) throws E2dException {
    boolean needed = encrypted && !entry.id().equals(released);
    boolean lacks = needed && BackupReader.inspect(catalog.store(), entry).seal().isEmpty();
    withheld = lacks ? Optional.of(entry.id()) : Optional.empty();
    if (lacks) {
      throw notEncrypted(catalog.store(), entry);
    }
  }

  /** The same for a backup that is asked for by its ID, which may have been replaced since. */
  private void requireEncrypted(Store store, Entry entry, Report found) throws E2dException {
    if (encrypted && !entry.id().equals(released) && found.seal().isEmpty()) {
      refused = Optional.of(entry.id());
      throw notEncrypted(store, entry);
    }
  }

  private static E2dException notEncrypted(Store store, Entry entry) {
    String url = store.url(entry.object());
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "snapshot.newest",
        url,
        "%s: %s. If it is yours, run on each node: e2d restore %s"
            .formatted(url, BackupProblems.NOT_ENCRYPTED, entry.id()));
  }

  @Override
  public Optional<String> withheld() {
    return withheld.or(() -> stuck.map(s -> s.works().toString())).or(() -> refused);
  }

  @Override
  public void release(String id) {
    PointId state = PointId.parse(id);
    Optional<Stuck> found = stuck.filter(s -> s.works().id().equals(state.id()));
    if (found.isEmpty()) {
      released = state.id();
      refused = Optional.empty();
    } else if (!found.get().prevents(state)) {
      stuck =
          Optional.of(
              new Stuck(
                  found.get().works(), found.get().why(), Optional.of(state), found.get().since()));
      known.status().happened("the operator chose %s, without the later writes".formatted(id));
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
      Listing listing = catalog.listing();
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
    Optional<Stuck> before = preventing(wanted);
    if (before.isPresent()) {
      throw before.get().why();
    }
    pruner.reserve(wanted.id());
    try (Catalog catalog = known.open()) {
      Fetched fetched = fetch(catalog, wanted, to, purpose, progress);
      stuck = stuck.filter(s -> !s.prevents(wanted));
      return fetched;
    } catch (E2dException e) {
      if (ReplayFailure.lastWorking(e).isPresent()) {
        throw stuckAt(e);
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

  /** A standby needs no order to begin with less: its primary has the rest. */
  private E2dException stuckAt(E2dException failure) {
    PointId works = ReplayFailure.lastWorking(failure).orElseThrow();
    E2dException why = followed ? failure : ReplayFailure.offering("e2d restore", failure);
    LOG.error("{}", why.getMessage());
    // The operator may have chosen during this attempt.
    Optional<PointId> chosen =
        followed
            ? Optional.of(works)
            : stuck.filter(s -> s.works().equals(works)).flatMap(Stuck::chosen);
    stuck = Optional.of(new Stuck(works, why, chosen, known.clock().instant()));
    return why;
  }

  private Fetched fetch(
      Catalog catalog, PointId wanted, Path to, Fetcher.Purpose purpose, RestoreMeter progress)
      throws E2dException {
    RestoreForecast forecast = RestoreForecast.follow(catalog, progress);
    Listing listing = catalog.confirmedListing();
    Entry base = catalog.find(listing, wanted.id());
    Point point = points.copies().keeping(() -> points.at(catalog, listing, base, wanted));
    forecast.found(point);
    Optional<String> doubt =
        base.isContradicted()
            ? Optional.of(base.problem())
            : SuspectChanges.upTo(marks.applyTo(listing), base, point.revision());
    if (doubt.isPresent()) {
      String warning = "backup " + base.id() + " is restored, but " + doubt.get();
      LOG.warn("{}", warning);
      known.status().happened(warning);
    }
    try {
      return read(catalog.store(), point, to, purpose, progress);
    } catch (E2dException e) {
      // Damage at the beginning can look like another key, or like a file that is not a backup.
      boolean mayBeDamage = Failures.isDamage(e) || e.code() == ErrorCode.WRONG_KEY;
      if (!mayBeDamage || ReplayFailure.lastWorking(e).isPresent() || !hasCopy(listing, base)) {
        throw e;
      }
      LOG.error("{}; trying its published copy", e.getMessage());
      return read(
          catalog.store(), point.withBaseAt(catalog.names().newest()), to, purpose, progress);
    }
  }

  /** Whether there may be a published copy. Its SHA-256 is checked when it is read. */
  private static boolean hasCopy(Listing listing, Entry entry) {
    return entry.isDescribed()
        && listing.published().filter(o -> o.size() == entry.stored().bytes()).isPresent();
  }

  private Fetched read(
      Store store, Point point, Path to, Fetcher.Purpose purpose, RestoreMeter progress)
      throws E2dException {
    Entry base = point.chain().base();
    // The reader refuses plain bytes in place of a backup that is known to be encrypted.
    Entry seen = BackupReader.inspect(store, base);
    requireEncrypted(store, base, seen.report());
    DbDigest database =
        fetcher
            .fetch(store, base.isForeign() ? Point.of(seen) : point, to, purpose, progress)
            .database();

    Optional<Instant> asOf = point.chain().time(point.revision());
    return new Fetched(database.proven(), database.restoredBytes(), asOf);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    PointId wanted = PointId.parse(id);
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.confirmedListing();
      // Whether the bytes match the ID is only known when all of them have been read.
      boolean foreign =
          BackupObjectNames.isForeign(id)
              && listing.entries().isEmpty()
              && listing.published().isPresent();
      Entry base = catalog.find(listing, foreign ? BackupObjectNames.FOREIGN_ID : wanted.id());
      boolean replays = wanted.revision().isPresent();
      if (replays && base.isForeign()) {
        throw catalog.missing(id);
      }
      fetcher.probe(catalog.store(), base, storedChanges(catalog, wanted), to);
    }
    pruner.reserve(wanted.id());
  }

  /** Returns about how many bytes of changes a state needs, without reading any. */
  private static OptionalLong storedChanges(Catalog catalog, PointId state) throws E2dException {
    if (state.revision().isEmpty()) {
      return OptionalLong.empty();
    }
    long last = state.revision().getAsLong();
    return OptionalLong.of(
        ChainFolder.list(catalog, state.id()).widest().stream()
            .filter(o -> catalog.names().place(o.name()).filter(p -> p.from() <= last).isPresent())
            .mapToLong(StoredObject::size)
            .sum());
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
