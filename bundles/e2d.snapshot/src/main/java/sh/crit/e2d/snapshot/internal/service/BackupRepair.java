package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.make.MajorityCheck;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.spi.notice.Loop;
import sh.crit.e2d.spi.vitals.DataComparison;
import sh.crit.e2d.spi.vitals.DataComparison.Contradiction;

/**
 * Marks the backups of a member that differs, and has a good one follow. Safe for several threads.
 */
final class BackupRepair implements DataComparison.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRepair.class);
  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** The leadership moves within so many looks, unless healing is switched off. */
  private static final int LOOKS = 30;

  private final MajorityCheck majority;
  private final SnapshotService service;
  private final BooleanSupplier leads;
  private final Optional<Schedule.Work> backUp;
  private final boolean auto;
  private final Timing timing;
  private final AtomicBoolean replacing = new AtomicBoolean();

  /** Whether a report has come since the last look, so that a running backup may be too early. */
  private volatile boolean unanswered;

  /**
   * @param backUp makes the leader's backup; empty if backups are made only by order
   * @param auto whether restores rely on changes that the member may have recorded hours ago
   */
  BackupRepair(
      MajorityCheck majority,
      SnapshotService service,
      BooleanSupplier leads,
      Optional<Schedule.Work> backUp,
      boolean auto,
      Timing timing) {
    this.auto = auto;
    this.majority = majority;
    this.service = service;
    this.leads = leads;
    this.backUp = backUp;
    this.timing = timing;
  }

  /** Continues what an earlier process has left. */
  void start() {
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

  /** The first pass does not wait for a running backup, which may be waiting for the comparison. */
  private void mark(CompletableFuture<Void> marked) {
    try (Catalog catalog = majority.store().open()) {
      majority.marks().write(catalog);
      marked.complete(null);
      service.finishMarks(majority.marks());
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
    if (backUp.isPresent() && replacing.compareAndSet(false, true)) {
      Instant since = timing.instant();
      after(LOOK, () -> replace(since, LOOKS));
    }
  }

  private void replace(Instant since, int looksLeft) {
    boolean waits = false;
    unanswered = false;
    try {
      if (majority.isContradicted()) {
        return;
      }
      if (leads.getAsBoolean()) {
        backUp.orElseThrow().run();
      } else if (looksLeft > 0) {
        waits = true;
        after(LOOK, () -> replace(since, looksLeft - 1));
      } else if (majority.member().catchUp() && lacksBackup(since)) {
        service.makeScheduled(Topic.FOLLOWER, line -> LOG.debug("backup: {}", line));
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

  /** Whether this node's store has marks or doubtful changes, and nobody has made up for that. */
  private boolean lacksBackup(Instant since) throws E2dException {
    Listing listing = service.refreshStatus();
    return (auto
            || listing.entries().stream()
                .anyMatch(e -> e.isContradicted() || e.hasSuspectChanges()))
        && listing
            .verifiedOf(majority.member().status().clusterId())
            .filter(e -> e.time().isAfter(since))
            .isEmpty();
  }

  private void after(Duration delay, Runnable work) {
    timing.after(
        delay, () -> Loop.once("the marking of backups", Loop.UNLIMITED, LOG::error, work));
  }
}
