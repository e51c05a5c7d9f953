package sh.crit.e2d.snapshot.internal.service;

import static sh.crit.e2d.snapshot.internal.rules.BackupCause.MEMBER_DIFFERED;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.make.MajorityCheck;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Marks the backups of a member whose data differs from the majority's as having wrong data, and
 * ensures that a good backup follows. Thread-safe.
 */
public final class BackupRepair implements DataComparison.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRepair.class);
  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final Duration LOOK = Duration.ofSeconds(1);

  /**
   * The time within which e2d moves the leadership away from a member whose data differs, unless
   * automatic healing is disabled.
   */
  private static final Duration HANDOVER = Duration.ofSeconds(30);

  private final BackupSettings settings;
  private final MajorityCheck majority;
  private final BackupRunner runner;
  private final BackupScheduler scheduler;
  private final StoreSurvey survey;
  private final Timing timing;
  private final AtomicBoolean replacing = new AtomicBoolean();

  /**
   * Whether {@code reported()} was called since the last attempt to replace the backups began.
   * Another attempt is then needed, because the running backup may have started too early.
   */
  private volatile boolean unanswered;

  public BackupRepair(
      BackupSettings settings,
      MajorityCheck majority,
      BackupRunner runner,
      BackupScheduler scheduler,
      StoreSurvey survey,
      Timing timing) {
    this.settings = settings;
    this.majority = majority;
    this.runner = runner;
    this.scheduler = scheduler;
    this.survey = survey;
    this.timing = timing;
  }

  /** Resumes marking backups if an earlier e2d process did not finish. */
  public void start() {
    if (!majority.marks().all().isEmpty()) {
      after(LOOK, () -> mark(new CompletableFuture<>()));
    }
  }

  @Override
  public Future<?> confirmed(Contradiction member) {
    CompletableFuture<Void> marked = new CompletableFuture<>();
    after(
        Duration.ZERO,
        () -> {
          majority.marks().add(member);
          mark(marked);
        });
    return marked;
  }

  /**
   * Marks the backups, first immediately and then again once no backup is running. The first pass
   * must not wait for a running backup, which may itself be waiting for the comparison of the
   * members' data.
   */
  private void mark(CompletableFuture<Void> marked) {
    try (Catalog catalog = majority.store().open()) {
      majority.marks().write(catalog);
      marked.complete(null);
      runner.finishMarks(majority.marks());
      reported();
    } catch (E2dException e) {
      LOG.debug("the backups of a member that differed are not marked yet", e);
      marked.completeExceptionally(e);
      after(RETRY, () -> mark(marked));
    }
  }

  @Override
  public void reported() {
    unanswered = true;
    if (!settings.interval().isZero() && replacing.compareAndSet(false, true)) {
      Instant since = timing.instant();
      after(LOOK, () -> replace(since, Duration.ZERO));
    }
  }

  private void replace(Instant since, Duration waited) {
    boolean waits = false;
    unanswered = false;
    try {
      if (majority.isContradicted()) {
        return;
      }
      if (scheduler.leads()) {
        scheduler.asLeader(MEMBER_DIFFERED);
      } else if (!BackupPolicy.followerStepsIn(MEMBER_DIFFERED, waited, HANDOVER, Duration.ZERO)) {
        waits = true;
        after(LOOK, () -> replace(since, waited.plus(LOOK)));
      } else if (majority.member().catchUp() && lacksBackup(since)) {
        scheduler.stepIn(MEMBER_DIFFERED);
      }
    } catch (E2dException e) {
      LOG.warn("the backup after a difference between the members has failed: {}", e.getMessage());
    } finally {
      replacing.set(waits);
      if (unanswered) {
        reported();
      }
    }
  }

  /**
   * Whether this node's store has marked backups or suspect incremental backups, and no good backup
   * has been made since the given time.
   */
  private boolean lacksBackup(Instant since) throws E2dException {
    Listing listing = survey.refresh();
    // With snapshot.interval auto, a new backup is needed even if none is marked. Restores then
    // rely on incremental backups that the differing member may have recorded hours ago.
    return (settings.auto()
            || listing.entries().stream()
                .anyMatch(e -> e.isContradicted() || e.hasSuspectChanges()))
        && listing
            .verifiedOf(majority.member().status().clusterId())
            .filter(e -> e.time().isAfter(since))
            .isEmpty();
  }

  private void after(Duration delay, Runnable work) {
    timing.once(delay, "the marking of backups", work);
  }
}
