package sh.crit.e2d.snapshot.internal.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.etcd.restore.LastSessions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.ownership.history.PairChoice;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.RevisionMark;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.lease.LeaseFates;
import sh.crit.e2d.snapshot.internal.lease.LeaseStore;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.retention.BackupsInUse;
import sh.crit.e2d.snapshot.internal.retention.Pruner;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;

/**
 * Offers e2d's core module the state (a backup plus its later changes) that {@link StateChooser}
 * has chosen for a restore, and fetches that state. It ensures that no failure repeats forever
 * without a remedy.
 */
public final class BackupOffers implements Backups {
  private static final Logger LOG = LoggerFactory.getLogger(BackupOffers.class);

  private final KnownStore known;
  private final boolean encrypted;
  private final Pruner pruner;
  private final Fetcher fetcher;
  private final Points points;
  private final PendingMarks marks;
  private final StoreSlot slot;

  /** Counts the responses of all stores, including the primary's store if this is a standby. */
  private final AtomicLong answers;

  private final StateChooser chooser;
  private final StateReader reader;

  /** Why this node reads the store. */
  private enum Use {
    OWN,
    COPY,
    STANDBY
  }

  public BackupOffers(
      KnownStore known,
      boolean encrypted,
      Pruner pruner,
      Fetcher fetcher,
      Points points,
      PendingMarks marks,
      StoreSlot slot) {
    this(known, encrypted, pruner, fetcher, points, marks, slot, Use.OWN, new AtomicLong());
  }

  private BackupOffers(
      KnownStore known,
      boolean encrypted,
      Pruner pruner,
      Fetcher fetcher,
      Points points,
      PendingMarks marks,
      StoreSlot slot,
      Use use,
      AtomicLong answers) {
    this.answers = answers;
    this.known = known;
    this.encrypted = encrypted;
    this.pruner = pruner;
    this.fetcher = fetcher;
    this.marks = marks;
    this.slot = slot;
    this.points = points;
    PlainBackups plain = new PlainBackups(encrypted, known.inheritance());
    String key = use == Use.COPY ? RestoreSource.KEY : slot.key();
    LaterData later =
        new LaterData(
            points,
            fetcher.replayer().chunks(),
            key,
            Optional.of(slot).filter(any -> use == Use.OWN));
    this.chooser = new StateChooser(known, points, later, plain, use == Use.STANDBY);
    this.reader = new StateReader(fetcher, plain);
  }

  /** Returns the offers for a standby from its primary's store, in which nothing is deleted. */
  public BackupOffers at(KnownStore other, ChunkStore chunks) {
    return at(other, chunks, Use.STANDBY);
  }

  /**
   * Returns offers from this store that fall back to the store of snapshot.restoreFrom while this
   * store has no backup.
   */
  public Backups orThoseOf(RestoreSource stores) {
    return new CopyOffers(stores, this, at(stores.source(), fetcher.replayer().chunks(), Use.COPY));
  }

  private BackupOffers at(KnownStore other, ChunkStore chunks, Use use) {
    Points ofThatStore = new Points(new Chains(points.copies()), chunks);
    return new BackupOffers(
        other, encrypted, pruner, fetcher, ofThatStore, marks, slot, use, answers);
  }

  @Override
  public Optional<Offer> newest() throws E2dException {
    return newest(logged());
  }

  static RestoreMeter logged() {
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

  /** A state that the store has, and its place in the history. */
  record Found(Offer offer, PairChoice.Latest place) {}

  /**
   * Looks a state up.
   *
   * @param doubted whether the operator is asked about the state
   */
  Found find(String id, boolean doubted) throws E2dException {
    PointId wanted = PointId.parse(id);
    try (Catalog catalog = known.open(silence -> answers.incrementAndGet())) {
      Listing listing = marks.applyTo(catalog.confirmedListing());
      Entry base = catalog.find(listing, wanted.id());
      Point point = points.copies().keeping(() -> points.at(catalog, listing, base, wanted));
      Instant begun = base.asOf().orElse(base.time());
      return new Found(
          StateChooser.offer(point),
          new PairChoice.Latest(
              base.origin().instance(),
              listing.history().map(OwnerRecord.History::ancestors).orElse(List.of()),
              point.revision(),
              begun.toEpochMilli(),
              point.chain().time(point.revision()).orElse(begun).toEpochMilli(),
              base.origin().authVersion(),
              basis(catalog, listing, point, known.clock().instant(), false).leasesSeen(),
              doubted));
    }
  }

  boolean isRejected(String id) {
    return known.status().unusable().containsKey(id);
  }

  boolean isEmpty() throws E2dException {
    try (Catalog catalog = known.open()) {
      return catalog.listing().nothing();
    }
  }

  String url() {
    return known.url();
  }

  /** Frees the space of changes that were downloaded for a restore that did not happen. */
  public void tidy() {
    points.copies().tidy();
  }

  @Override
  public long progress() {
    return answers.get();
  }

  private Optional<Offer> newest(Catalog catalog, Listing listing) throws E2dException {
    known.used().requireNotLost(catalog.store(), listing);
    // Mark the store as used even if this node cannot use the backup in it, for example without the
    // encryption key. A later loss of the backup is then noticed.
    if (listing.entries().isEmpty()
        && listing.published().isPresent()
        && fetcher.mayBeBackup(catalog.store(), listing.published().get())) {
      known.used().remember();
    }
    return chooser.newest(catalog, listing);
  }

  @Override
  public Optional<String> withheld() {
    return chooser.withheld();
  }

  @Override
  public Optional<Choice> choice() {
    return chooser.choice();
  }

  @Override
  public void release(String id) {
    chooser.release(PointId.parse(id));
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
      return Optional.of(basis(catalog, listing, point, now, rewinds));
    }
  }

  private Basis basis(Catalog catalog, Listing listing, Point point, Instant now, boolean rewinds)
      throws E2dException {
    LeaseStore records = new LeaseStore(fetcher.replayer().chunks());
    return LeaseFates.basis(records, catalog.store(), listing, point, now, rewinds);
  }

  @Override
  public boolean hasPreviousUsers(String id) throws E2dException {
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.listing();
      Entry base = catalog.find(listing, PointId.parse(id).id());
      return UserChanges.after(catalog, listing, base, Set.of(), Optional.empty()).isPresent();
    }
  }

  @Override
  public LastSessions lastSessions(long clusterId) throws E2dException {
    try (Catalog catalog = known.open()) {
      return LeaseFates.lastSessions(
          new LeaseStore(fetcher.replayer().chunks()), catalog.store(), clusterId);
    }
  }

  @Override
  public Optional<LastEtcd> lastEtcd(String id) throws E2dException {
    try (Catalog catalog = known.open()) {
      return catalog
          .listing()
          .lastOfRunningEtcd()
          .map(last ->
              new LastEtcd(
                  last.origin().etcdVersion(), last.asOf().orElse(last.time()).toEpochMilli()));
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
    chooser.requireUntried(wanted);
    pruner.reserve(wanted.id());
    try (Catalog catalog = known.open()) {
      Fetched fetched = fetch(catalog, wanted, new StateReader.Target(to, purpose, progress));
      chooser.fetched(wanted);
      return fetched;
    } catch (E2dException e) {
      if (ReplayFailure.lastWorking(e).isPresent()) {
        E2dException why = chooser.unapplied(e);
        LOG.error("{}", why.getMessage());
        throw why;
      } else if (Failures.isDamage(e) || StateReader.isDeleted(e)) {
        LOG.error("backup {} is no longer used: {}", id, e.getMessage());
        chooser.reject(id, e.getMessage());
      } else if (e.code() == ErrorCode.NOT_FOUND) {
        // Clear the caches. Another tool's backup gets its ID from a hash of its bytes, so the
        // cached ID may stem from a faulty read.
        known.cache().forgetPublished();
        points.forget();
      }
      throw e;
    }
  }

  private Fetched fetch(Catalog catalog, PointId wanted, StateReader.Target to)
      throws E2dException {
    RestoreForecast forecast = RestoreForecast.follow(catalog, to.progress());
    Listing listing = marks.applyTo(catalog.confirmedListing());
    Entry base = catalog.find(listing, wanted.id());
    try (BackupsInUse.Hold hold = pruner.inUse().hold(catalog, listing, base.id())) {
      Point named = points.copies().keeping(() -> points.at(catalog, listing, base, wanted));
      // If e2d chose this state itself, nobody asked for its exact revision, so accept a backup
      // that is already past that revision.
      Point point = chooser.hasOffered(wanted) ? named.orLater() : named;
      hold.keepOnly(BackupsInUse.ids(point));
      chooser.requireBest(catalog, listing, point);
      forecast.found(point);
      return fetch(catalog, listing, point, to);
    }
  }

  private Fetched fetch(Catalog catalog, Listing listing, Point point, StateReader.Target to)
      throws E2dException {
    Entry base = point.chain().base();
    LOG.info(
        "restore: backup {} in {} has the data of {}",
        point.id(),
        catalog.url(),
        Views.of(catalog.store(), base).whose());
    // Check for outdated users and roles only if the operator was asked to choose a state.
    // Otherwise they are current, or the plan of the operator's restore command has already warned
    // about them.
    Doubts doubts =
        chooser.choice().isPresent()
            ? Doubts.about(point, catalog, listing, Optional.empty())
            : Doubts.aboutChanges(point, listing);
    try {
      Fetched fetched = reader.fetch(catalog, listing, point, to);
      Stream.concat(
              Stream.of(base).filter(Entry::isContradicted).map(Entry::problem),
              doubts.warning().stream())
          .forEach(doubt -> warn("backup " + base.id() + " is restored, but " + doubt));
      return fetched;
    } catch (E2dException e) {
      boolean ofChanges = !StateReader.isOfObject(e, base);
      throw mayLast(e, to) ? chooser.withSkipAdvice(catalog, listing, point, e, ofChanges) : e;
    }
  }

  /**
   * Whether a failure may recur on every retry. That applies to errors of the store or the state,
   * but not to errors of a local file, damage or a wrong encryption key.
   */
  private static boolean mayLast(E2dException e, StateReader.Target to) {
    boolean local = e.subject().startsWith(String.valueOf(to.file().toAbsolutePath().getParent()));
    return !local
        && (e.code() == ErrorCode.STORAGE_UNUSABLE
            || (e.code() == ErrorCode.FAILED && e.operation().equals(Fetcher.OPERATION)));
  }

  private void warn(String warning) {
    LOG.warn("{}", warning);
    known.status().reportIncident(warning);
  }

  @Override
  public void probe(String id, Path to) throws E2dException {
    try (Catalog catalog = known.open()) {
      reader.probe(catalog, id, to);
      pruner.inUse().plan(catalog, Set.of(PointId.parse(id).id()));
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
    LOG.error("backup {} is no longer used: {}", id, reason);
    chooser.reject(id, known.url() + ": backup " + id + " cannot be used: " + reason);
  }
}
