package sh.crit.e2d.snapshot.internal.service;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.BackupOutlook;
import sh.crit.e2d.api.service.BackupProblems;
import sh.crit.e2d.api.service.BackupView;
import sh.crit.e2d.api.service.CompanionView;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.api.service.ExportView;
import sh.crit.e2d.api.service.RescueView;
import sh.crit.e2d.api.service.RestoreView;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.api.service.Snapshots.Drill;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.delta.TimedPoints;
import sh.crit.e2d.snapshot.internal.export.Copier;
import sh.crit.e2d.snapshot.internal.export.StateExporter;
import sh.crit.e2d.snapshot.internal.export.Unpacker;
import sh.crit.e2d.snapshot.internal.make.BackupMaker;
import sh.crit.e2d.snapshot.internal.make.BackupMaker.Occasion;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.make.RemainsKeeper;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.rescue.Rescuer;
import sh.crit.e2d.snapshot.internal.rescue.StoreCheck;
import sh.crit.e2d.snapshot.internal.restore.DamagedChanges;
import sh.crit.e2d.snapshot.internal.restore.RestoreTester;
import sh.crit.e2d.snapshot.internal.retention.DiskRounds;
import sh.crit.e2d.snapshot.internal.retention.Pruner;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.service.OtherClusters.Wanted;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;
import sh.crit.e2d.snapshot.internal.store.StoreOutlook;
import sh.crit.e2d.spi.snapshot.RestoreMeter;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.vitals.DataComparison.Contradiction;

/** The commands for backups. Each opens the store, does its work and closes the store. */
public final class SnapshotService implements Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);

  private static final String EARLY =
      "the store is full, so backups were deleted before snapshot.keep.all or .changes had passed: enlarge it";

  private final KnownStore known;
  private final Tools tools;
  private final BackupStatus status;
  private final Timing clock;
  private final BackupLock lock;
  private final DamagedChanges damage;

  /** The parts that do the work. */
  record Tools(
      BackupMaker maker,
      BackupReader reader,
      Chains chains,
      Pruner pruner,
      DiskRounds disk,
      RestoreTester tester,
      Optional<RestoreSource> source,
      OtherClusters others,
      Copier copier,
      Unpacker unpacker,
      StoreOutlook outlook,
      StateExporter exporter,
      Rescuer rescuer,
      StoreCheck check,
      RemainsKeeper remains,
      Supplier<CompanionView> recorder) {}

  SnapshotService(KnownStore known, Tools tools, Timing clock) {
    this.known = known;
    this.tools = tools;
    this.status = known.status();
    this.clock = clock;
    this.lock = new BackupLock(known, clock);
    this.damage = new DamagedChanges(known, tools.chains(), this::safeguard);
  }

  @Override
  public State state() {
    return status.state(clock.instant(), lock.isProgressing());
  }

  @Override
  public long changesRevision() {
    // No restore uses the changes of a cluster that has left the stored history.
    return known.cache().left() == 0 ? status.changesRevision() : 0;
  }

  @Override
  public CompanionView recorder() {
    return tools.recorder().get();
  }

  @Override
  public List<RestoreView> unpacking() {
    return tools.unpacker().underWay();
  }

  @Override
  public BackupOutlook outlook(Duration age, Duration timeout) {
    return tools.outlook().get(age, timeout);
  }

  @Override
  public void storeChanges() {
    tools.copier().latest().flushBeforeStop();
  }

  /** It does not wait for a backup that is under way, which may wait for the other members. */
  @Override
  public void storeRemains() throws E2dException {
    showStored(tools.remains().storeStopped());
  }

  /**
   * Stores what the member has while its etcd runs without a quorum, and returns whether it did.
   */
  boolean storeSurvivor(boolean mayBackUp) throws E2dException {
    long revision = reported(Topic.SURVIVOR, () -> tools.remains().storeRunning(mayBackUp));
    showStored(revision);
    return mayBackUp || revision > 0;
  }

  private void showStored(long revision) {
    try {
      if (refreshStatus().best().filter(e -> e.origin().revision() < revision).isPresent()) {
        status.changesSeen(revision);
      }
    } catch (E2dException e) {
      LOG.debug("the store could not be read again, but it has the member's data", e);
    }
  }

  /** From now on, gives up a backup that has stopped making progress. */
  void watch() {
    lock.watch();
  }

  /** Whether a backup is being made, and makes progress. */
  boolean isProgressing() {
    return lock.isProgressing();
  }

  @Override
  public List<BackupView> list() throws E2dException {
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.listing();
      Optional<BackupView> foreign = foreign(catalog, listing);
      tell(catalog, listing, foreign);
      return Stream.concat(
              foreign.stream(),
              listing.entries().stream()
                  .map(entry -> Views.listed(catalog.store(), listing, entry)))
          .toList();
    }
  }

  /** Reads the store, for the status. */
  Listing refreshStatus() throws E2dException {
    try (Catalog catalog = known.open()) {
      return refreshStatus(catalog);
    } catch (E2dException e) {
      status.tried(Topic.READING, e.getMessage());
      throw e;
    }
  }

  Listing refreshStatus(Catalog catalog) throws E2dException {
    Listing listing = catalog.listing();
    tell(catalog, listing, foreign(catalog, listing));
    return listing;
  }

  /**
   * Returns another program's object at the published name, with the reason if it cannot be
   * restored.
   */
  private Optional<BackupView> foreign(Catalog catalog, Listing listing) throws E2dException {
    Optional<StoredObject> object = catalog.foreign(listing);
    if (object.isEmpty()) {
      return Optional.empty();
    }
    Entry published = Entry.foreign(BackupObjectNames.FOREIGN_ID, object.get());
    Optional<E2dException> flaw = tools.reader().peek(catalog.store(), published.object());
    boolean backup = flaw.filter(e -> e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED).isEmpty();
    Entry described = published.failed(flaw.map(E2dException::getMessage).orElse(""));
    return Optional.of(
        backup
            ? Views.of(catalog.store(), BackupReader.inspect(catalog.store(), described))
            : Views.ofFile(catalog.store(), described));
  }

  private void tell(Catalog catalog, Listing listing, Optional<BackupView> foreign) {
    List<String> problems = new ArrayList<>(listing.broken());
    // A file that is not a backup has no compression either.
    Optional<BackupView> file = foreign.filter(view -> view.compression().isEmpty());
    file.map(BackupView::problem).ifPresent(problems::add);
    if (foreign.isPresent() && file.isEmpty()) {
      known.used().remember();
    }
    known.used().detectLoss(listing).ifPresent(problems::add);
    listing
        .best()
        .flatMap(e -> e.newerVersion().map(why -> catalog.store().url(e.object()) + " " + why))
        .ifPresent(problems::add);
    tools.maker().saw(listing);
    if (!status.has(Topic.OWNERSHIP)) {
      // An earlier e2d asks nobody, so only its backups tell of it.
      listing.shared(clock.instant()).ifPresent(text -> problems.add(known.url() + text));
      tools.maker().otherHistory(catalog, listing).ifPresent(problems::add);
    }
    status.doubted(
        tools.maker().wrongData(listing).orElse(""),
        listing.best().filter(Entry::hasSuspectChanges).isPresent());
    status.looked(
        listing
            .best()
            .map(entry -> Views.of(catalog.store(), entry))
            .or(() -> foreign.filter(view -> file.isEmpty()))
            .orElse(null),
        listing.entries().stream()
            .filter(entry -> entry.verified().isPresent())
            .map(Entry::time)
            .filter(time -> !WrongTimes.isAhead(time, clock.instant()))
            .max(Comparator.naturalOrder()),
        problems);
  }

  @Override
  public BackupView make(boolean replaceNewer, Consumer<String> progress) throws E2dException {
    Occasion occasion = replaceNewer ? Occasion.REPLACING : Occasion.ORDERED;
    return make(Topic.BACKUP, occasion, true, progress);
  }

  @Override
  public BackupView safeguard(Consumer<String> progress) throws E2dException {
    return make(Topic.BACKUP, Occasion.ORDERED, false, progress);
  }

  @Override
  public void catchUp(Consumer<String> progress) throws E2dException {
    tools.copier().latest().require(progress, () -> safeguard(progress));
  }

  /**
   * Writes the marks when no backup is under way, and takes a marked one from the published name.
   */
  void finishMarks(PendingMarks marks) throws E2dException {
    marks.remove(
        lock.take(
            line -> {},
            (catalog, lines) -> {
              List<Contradiction> written = marks.all();
              marks.write(catalog);
              Listing listing = refreshStatus(catalog);
              if (listing.entries().stream().anyMatch(Entry::isContradicted)) {
                // If this fails, the backup that follows is published.
                tools.maker().publish(catalog, false, lines);
              }
              return written;
            }));
  }

  /** Makes the backup that is due; a failure is reported under that topic. */
  BackupView makeScheduled(Topic topic, Consumer<String> progress) throws E2dException {
    return make(topic, Occasion.SCHEDULED, true, progress);
  }

  /** Checks the stored changes, and makes a full backup only if that is due. */
  void makeIfDue(Consumer<String> progress) throws E2dException {
    make(Topic.BACKUP, Occasion.IF_DUE, true, progress);
  }

  /** Makes a backup; {@link #state} reports a failure until the next one. */
  private BackupView make(Topic topic, Occasion occasion, boolean prunes, Consumer<String> progress)
      throws E2dException {
    BackupLock.Work<BackupView> work = (catalog, lines) -> made(catalog, occasion, prunes, lines);
    return reported(topic, () -> lock.take(progress, work));
  }

  /** Does the work, and records in the status whether it failed. */
  private <T> T reported(Topic topic, Failures.Attempt<T> work) throws E2dException {
    try {
      T result = work.run();
      status.tried(topic, "");
      return result;
    } catch (E2dException e) {
      status.tried(topic, e.getMessage());
      throw e;
    }
  }

  private BackupView made(
      Catalog catalog, Occasion occasion, boolean prunes, Consumer<String> progress)
      throws E2dException {
    Instant begin = clock.instant();
    Listing before = catalog.listing();
    Optional<String> lost = known.used().detectLoss(before);
    BackupMaker.Made result = makeWithRoom(catalog, before, occasion, progress);
    if (before.best().filter(last -> !last.sameTimeline(result.entry())).isPresent()) {
      // The cluster was restored again, so the former advice is outdated.
      status.over(BackupMaker.OLDER_DATA);
    }
    for (String incident : List.of(lost.orElse(""), result.incident())) {
      if (!incident.isEmpty()) {
        LOG.warn("{}", incident);
        progress.accept(incident);
        status.happened(incident);
      }
    }
    status.confirmed(result.storedUntil().orElse(begin));
    status.tried(Topic.PUBLISHING, result.unpublished());
    if (prunes && result.fresh()) {
      pruneAfterwards(catalog);
    }
    try {
      refreshStatus(catalog);
    } catch (E2dException e) {
      LOG.debug("the store could not be read again, but the backup is complete", e);
    }
    return Views.of(catalog.store(), result.entry());
  }

  /**
   * Makes a backup. Old ones are deleted after each new one, so a full store would stay full: then
   * it is done before, and if that is not enough, as many follow as the new one needs.
   */
  private BackupMaker.Made makeWithRoom(
      Catalog catalog, Listing before, Occasion occasion, Consumer<String> progress)
      throws E2dException {
    for (Listing listing = before; ; listing = catalog.listing()) {
      try {
        return tools.maker().make(catalog, listing, occasion, progress);
      } catch (E2dException e) {
        if (Failures.isReserved(e) && tools.disk().shorten(catalog)) {
          progress.accept("old backups are deleted to leave room for etcd; begins again");
          continue;
        }
        if (!Failures.isStoreFull(e)) {
          throw e;
        }
        progress.accept("the store is full; deletes old backups, and begins again");
        if (tools.pruner().run(catalog, false).isEmpty()) {
          makeRoom(catalog, e);
        }
      }
    }
  }

  private void makeRoom(Catalog catalog, E2dException full) throws E2dException {
    int deleted = tools.pruner().makeRoom(catalog);
    if (deleted == 0) {
      throw new E2dException(
          full.code(),
          "snapshot.make",
          known.url(),
          full.getMessage()
              + "; snapshot.keep asks for all backups that are there: enlarge the store, or keep"
              + " fewer",
          full);
    }
    LOG.warn("{}; deleted: {}", EARLY, deleted);
    status.happened(EARLY);
  }

  /** Shortens the history for etcd's sake, when no backup is under way. */
  void shorten() throws E2dException {
    lock.take(
        line -> {},
        (catalog, lines) -> {
          boolean shortened = tools.disk().shorten(catalog);
          if (shortened) {
            // The copy of the newest may fit only now.
            status.tried(Topic.PUBLISHING, tools.maker().publish(catalog, false, lines));
          }
          return shortened;
        });
  }

  /** Deletes old backups. A failure does not affect the new one. */
  private void pruneAfterwards(Catalog catalog) {
    try {
      tools.pruner().run(catalog, false);
      status.tried(Topic.PRUNING, "");
    } catch (E2dException e) {
      LOG.warn("old backups are not deleted: {}", e.getMessage());
      status.tried(Topic.PRUNING, e.getMessage());
    }
  }

  @Override
  public BackupView verify(String id, Consumer<String> progress) throws E2dException {
    requireBackup(id);
    try (Catalog catalog = known.open()) {
      Entry entry = catalog.find(catalog.listing(), id);
      Failures.Attempt<Report> read = () -> tools.reader().verify(catalog.store(), entry, progress);
      Report report = catalog.recordingDamage(entry, () -> Failures.rereadIfDamaged(read));
      Instant now = clock.instant();
      Entry good = catalog.recordGood(entry.read(report), e -> e.verifiedAt(now), progress);
      if (!good.isForeign()) {
        damage.verify(catalog, good, progress);
      }
      return Views.of(catalog.store(), good);
    }
  }

  private static void requireBackup(String id) throws E2dException {
    if (PointId.parse(id).revision().isPresent()) {
      throw Points.badUsage(
          id,
          ("%s is a state after a backup; give the ID alone, or test that state: e2d snapshot"
                  + " drill %s")
              .formatted(id, id));
    }
  }

  @Override
  public List<BackupView> prune(boolean dryRun) throws E2dException {
    return lock.take(
        line -> {},
        (catalog, lines) ->
            tools.pruner().run(catalog, dryRun).stream()
                .map(entry -> Views.of(catalog.store(), entry))
                .toList());
  }

  @Override
  public Drill drill(String id, Consumer<String> progress) throws E2dException {
    requireOwn(id, Wanted.STATE);
    Drill passed = test(id, progress);
    tools.others().told(passed.backup(), progress);
    return passed;
  }

  /** Tests the newest state of this cluster, also if it only shares the store. */
  void drillOwn(Consumer<String> progress) throws E2dException {
    try (Catalog catalog = known.open()) {
      drill(tools.others().ownState(catalog), progress);
    }
  }

  private void requireOwn(String id, Wanted wanted) throws E2dException {
    if (id.isEmpty()) {
      try (Catalog catalog = known.open()) {
        tools.others().requireOwn(catalog, catalog.confirmedListing(), wanted);
      }
    }
  }

  /** Returns the store that has a state, which may be the one that this cluster is copied from. */
  private KnownStore storeOf(String id) throws E2dException {
    Optional<RestoreSource> copied = tools.source();
    return copied.isPresent() && copied.get().provides(id) ? copied.get().source() : known;
  }

  private Drill test(String id, Consumer<String> progress) throws E2dException {
    return reported(
        Topic.DRILL,
        () -> {
          try (Catalog catalog = known.open()) {
            return tools.tester().drill(catalog, id, progress);
          } catch (E2dException e) {
            throw damage.afterTest(e, id.isEmpty(), progress);
          }
        });
  }

  @Override
  public BackupView copy(String id, String to, Consumer<String> progress) throws E2dException {
    requireOwn(id, Wanted.BACKUP);
    try (Catalog catalog = known.open()) {
      return tools.others().told(tools.copier().copy(catalog, id, to, progress), progress);
    } catch (E2dException e) {
      damage.rereadAfter(e);
      throw e;
    }
  }

  @Override
  public BackupView unpack(String id, Instant at, Path to, Consumer<String> progress)
      throws E2dException {
    TimedPoints.requirePast(at, clock.instant());
    if (at != null) {
      tools.copier().latest().flush();
    } else if (id.isEmpty()) {
      tools.copier().latest().tell(progress);
    }
    try (Catalog catalog = (id.isEmpty() ? known : storeOf(id)).open()) {
      Listing listing = catalog.confirmedListing();
      if (id.isEmpty()) {
        tools.others().requireOwn(catalog, listing, at == null ? Wanted.STATE : Wanted.TIME);
      }
      Consumer<String> lines = progress.andThen(line -> LOG.info("restore to {}: {}", to, line));
      RestoreMeter meter =
          new RestoreMeter(id, to.toString(), lines, () -> clock.elapsed().toNanos());
      BackupView unpacked = tools.unpacker().unpack(catalog, listing, id, at, to, meter);
      return tools.others().told(warned(unpacked), progress);
    } catch (E2dException e) {
      damage.rereadAfter(e);
      throw e;
    }
  }

  @Override
  public ExportView export(String id, String at, Path to, Consumer<String> progress)
      throws E2dException {
    tools.copier().latest().flush();
    try (Catalog catalog = known.open()) {
      return tools.exporter().export(catalog, id, at, to, progress);
    }
  }

  @Override
  public RescueView rescue(String at, String to, Consumer<String> progress) throws E2dException {
    return tools.rescuer().rescue(at, to, progress);
  }

  @Override
  public List<DoctorView.Finding> check(String node) {
    return tools.check().findings(node);
  }

  @Override
  public Target find(String id, Instant at) throws E2dException {
    TimedPoints.requirePast(at, clock.instant());
    if (at != null) {
      tools.copier().latest().flush();
    }
    KnownStore store = id.isEmpty() && at != null ? known : storeOf(id);
    try (Catalog catalog = store.open()) {
      Listing listing = catalog.confirmedListing();
      if (id.isEmpty() && at != null) {
        tools.others().requireOwn(catalog, listing, Wanted.TIME);
      }
      Target target = tools.unpacker().find(catalog, listing, id, at);
      if (at != null) {
        tools.copier().latest().requireNotAtEnd(target, at);
      }
      String other = store.equals(known) ? "" : catalog.url();
      return new Target(
          target.id(), target.revision(), warned(target.base()), other, target.note());
    }
  }

  private BackupView warned(BackupView backup) {
    return known.encrypted() && backup.encryption().equals("none")
        ? Views.withProblem(backup, BackupProblems.NOT_ENCRYPTED)
        : backup;
  }
}
