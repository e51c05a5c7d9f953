package sh.crit.e2d.snapshot.internal.service;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.make.BackupMaker;
import sh.crit.e2d.snapshot.internal.make.RemainsKeeper;
import sh.crit.e2d.snapshot.internal.make.SnapshotGuard;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.retention.DiskRounds;
import sh.crit.e2d.snapshot.internal.retention.Pruner;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/** Makes and deletes backups under the {@link BackupLock}, and reports the results. Thread-safe. */
public final class BackupRunner {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRunner.class);

  private static final String EARLY =
      "the store is full, so backups were deleted before snapshot.keep.all or .changes had passed: enlarge the store";

  private final KnownStore known;
  private final BackupMaker maker;
  private final RemainsKeeper remains;
  private final Pruner pruner;
  private final DiskRounds disk;
  private final StoreSurvey survey;
  private final BackupStatus status;
  private final BackupLock lock;

  public BackupRunner(
      KnownStore known,
      BackupMaker maker,
      RemainsKeeper remains,
      Pruner pruner,
      DiskRounds disk,
      StoreSurvey survey,
      Timing timing) {
    this.known = known;
    this.maker = maker;
    this.remains = remains;
    this.pruner = pruner;
    this.disk = disk;
    this.survey = survey;
    this.status = known.status();
    this.lock = new BackupLock(known, timing);
  }

  /** Starts the watchdog that aborts a backup which has stopped making progress. */
  public void watch() {
    lock.watch();
  }

  /** Whether a backup is being made, and makes progress. */
  public boolean isProgressing() {
    return lock.isProgressing();
  }

  /** Makes a backup. A failure is shown in the status until the next backup. */
  BackupView make(Topic topic, BackupCause cause, boolean prunes, Consumer<String> progress)
      throws E2dException {
    BackupLock.Work<BackupView> work = (catalog, lines) -> made(catalog, cause, prunes, lines);
    return status.reported(topic, () -> lock.take(progress, work));
  }

  private BackupView made(
      Catalog catalog, BackupCause cause, boolean prunes, Consumer<String> progress)
      throws E2dException {
    Instant begin = known.clock().instant();
    Listing before = catalog.listing();
    Optional<String> lost = known.used().detectLoss(before);
    BackupMaker.Made result = makeWithSpace(catalog, before, cause, progress);
    if (before.best().filter(last -> !last.sameTimeline(result.entry())).isPresent()) {
      // A new timeline means that the cluster was restored again, so an earlier incident about a
      // rollback to older data is outdated.
      status.clearIncidents(BackupMaker.OLDER_DATA);
    }
    for (String incident : List.of(lost.orElse(""), result.incident())) {
      if (!incident.isEmpty()) {
        LOG.warn("{}", incident);
        progress.accept(incident);
        status.reportIncident(incident);
      }
    }
    status.confirmed(result.storedUntil().orElse(begin));
    status.recordResult(Topic.PUBLISHING, result.unpublished());
    if (prunes && result.fresh()) {
      pruneAfterwards(catalog);
    }
    try {
      survey.refresh(catalog);
    } catch (E2dException e) {
      LOG.debug("the store could not be read again, but the backup is complete", e);
    }
    return Views.of(catalog.store(), result.entry());
  }

  /**
   * Makes a backup, and frees space if needed. Old backups are normally deleted after each new one,
   * so a full store would stay full. In that case pruning runs first, and if that is not enough,
   * more backups are deleted until the new one fits.
   */
  private BackupMaker.Made makeWithSpace(
      Catalog catalog, Listing before, BackupCause cause, Consumer<String> progress)
      throws E2dException {
    for (Listing listing = before; ; listing = catalog.listing()) {
      try {
        return maker.make(catalog, listing, cause, progress);
      } catch (E2dException e) {
        if (SnapshotGuard.isAboutQuota(e)) {
          // Report an incident, because the next attempt may succeed before an alert has fired.
          status.reportIncident(e.getMessage());
        }
        if (Failures.isReserved(e) && disk.shorten(catalog)) {
          progress.accept("deleting old backups to free space for etcd, then retrying");
          continue;
        }
        if (!Failures.isStoreFull(e)) {
          throw e;
        }
        progress.accept("the store is full; deleting old backups, then retrying");
        if (pruner.run(catalog, false).isEmpty()) {
          freeUpSpace(catalog, e);
        }
      }
    }
  }

  private void freeUpSpace(Catalog catalog, E2dException full) throws E2dException {
    int deleted = pruner.freeUpSpace(catalog);
    if (deleted == 0) {
      throw new E2dException(
          full.code(),
          "snapshot.make",
          known.url(),
          full.getMessage()
              + "; snapshot.keep retains all existing backups: enlarge the store, or keep fewer",
          full);
    }
    LOG.warn("{}; deleted: {}", EARLY, deleted);
    status.reportIncident(EARLY);
  }

  /** Deletes old backups to free disk space for etcd, once no backup is in progress. */
  public void shorten() throws E2dException {
    lock.take(
        line -> {},
        (catalog, lines) -> {
          boolean shortened = disk.shorten(catalog);
          if (shortened) {
            // Retry publishing (copying the newest backup to the store's fixed name), because the
            // copy may not have fitted before.
            status.recordResult(Topic.PUBLISHING, maker.publish(catalog, false, lines));
          }
          return shortened;
        });
  }

  /** Deletes old backups after a new one was made. A failure does not fail the new backup. */
  private void pruneAfterwards(Catalog catalog) {
    try {
      pruner.run(catalog, false);
      status.recordResult(Topic.PRUNING, "");
    } catch (E2dException e) {
      LOG.warn("old backups are not deleted: {}", e.getMessage());
      status.recordResult(Topic.PRUNING, e.getMessage());
    }
  }

  List<BackupView> prune(boolean dryRun) throws E2dException {
    return lock.take(
        line -> {},
        (catalog, lines) ->
            pruner.run(catalog, dryRun).stream()
                .map(entry -> Views.of(catalog.store(), entry))
                .toList());
  }

  /**
   * Marks as wrong the backups taken from members whose data differed from the majority's, once no
   * backup is in progress. If the published backup (the copy under the store's fixed name) is
   * marked, it is replaced.
   */
  void finishMarks(PendingMarks marks) throws E2dException {
    marks.remove(
        lock.take(
            line -> {},
            (catalog, lines) -> {
              List<Contradiction> written = marks.all();
              marks.write(catalog);
              Listing listing = survey.refresh(catalog);
              if (listing.entries().stream().anyMatch(Entry::isContradicted)) {
                // A failure is harmless, because the next backup is published anyway.
                maker.publish(catalog, false, lines);
              }
              return written;
            }));
  }

  /**
   * Saves the stopped member's data to the backup store. Does not wait for a running backup, which
   * may itself be waiting for the other members.
   */
  void storeRemains() throws E2dException {
    showStored(remains.storeStopped());
  }

  /**
   * Saves the member's data to the backup store while its etcd runs without a quorum. Returns false
   * if a full backup is needed but not allowed yet.
   */
  boolean storeSurvivor(boolean mayBackUp) throws E2dException {
    long revision = status.reported(Topic.SURVIVOR, () -> remains.storeRunning(mayBackUp));
    showStored(revision);
    return mayBackUp || revision > 0;
  }

  private void showStored(long revision) {
    try {
      if (survey.refresh().best().filter(e -> e.origin().revision() < revision).isPresent()) {
        status.changesSeen(revision);
      }
    } catch (E2dException e) {
      LOG.debug("the store could not be read again, but it has the member's data", e);
    }
  }
}
