package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Schedule.Job;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/** Schedules the periodic check of the backup store on every node, and the restore tests. */
public record StoreRounds(
    BackupSettings settings,
    OwnMember member,
    SnapshotService service,
    StoreSurvey survey,
    BackupScheduler scheduler,
    FollowerBackups follower,
    Runnable housekeeping,
    Timing timing) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRounds.class);

  /** How often each node checks the store for changes made by others. */
  private static final Duration LOOK = Duration.ofMinutes(5);

  /** The delay of the first check. By then a new leader's node has normally made a backup. */
  private static final Duration BEFORE_FIRST_LOOK = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private static final Duration BEFORE_FIRST_TEST_RESTORE = Duration.ofMinutes(5);

  public void start(Consumer<Job> schedule) {
    pollSoon();
    AtomicInteger wanted = new AtomicInteger();
    survey
        .known()
        .status()
        .onOutdated(() -> {
          if (wanted.getAndIncrement() == 0) {
            timing.once(Duration.ZERO, "the reading of the backups", () -> reread(wanted));
          }
        });
    schedule.accept(
        new Job(
            "check of the backups",
            LOOK,
            BEFORE_FIRST_LOOK,
            () -> true,
            this::checkStore,
            t -> {}));
    Duration interval = settings.testRestoreInterval();
    if (!interval.isZero()) {
      Schedule.Work testRestore = this::testRestoreUnlessDone;
      schedule.accept(
          new Job(
              "restore test",
              interval,
              BEFORE_FIRST_TEST_RESTORE.multipliedBy(settings.slot().isSecond() ? 2 : 1),
              scheduler::leads,
              testRestore,
              t -> {}));
    }
  }

  /** Reads once more if the store may have changed during the reading. */
  private void reread(AtomicInteger wanted) {
    int served = wanted.get();
    try {
      service.list();
    } catch (E2dException e) {
      LOG.debug("the status keeps the backups that it knows", e);
    } finally {
      if (wanted.addAndGet(-served) > 0) {
        timing.once(Duration.ZERO, "the reading of the backups", () -> reread(wanted));
      }
    }
  }

  private void pollSoon() {
    timing.once(POLL_INTERVAL, "the first reading of the backups", this::poll);
  }

  /**
   * Reads the store as soon as the etcd member answers, because operators check the status right
   * after a start. If the read fails, the periodic check retries it.
   */
  private void poll() {
    boolean answers = false;
    try {
      member.status();
      answers = true;
      service.list();
    } catch (E2dException e) {
      LOG.debug("the status does not know the backups yet", e);
      if (!answers) {
        pollSoon();
      }
    }
  }

  /**
   * Reads the store to update the status. The leader's node makes a backup immediately if this
   * cluster has no verified backup there, for example after the store was emptied.
   */
  private void checkStore() throws E2dException {
    housekeeping.run();
    Listing listing;
    try {
      listing = survey.refresh();
    } catch (E2dException e) {
      follower.skipTurn();
      throw e;
    }
    if (settings.interval().isZero()) {
      return;
    }
    if (!scheduler.leads()) {
      follower.backUpIfLate(listing);
      return;
    }
    follower.skipTurn();
    EtcdCluster.MemberStatus now = member.status();
    if (listing.verifiedOf(now.clusterId()).isEmpty()) {
      scheduler.asLeader(BackupCause.FIRST_BACKUP);
    } else if (listing
        .headOf(now.clusterId())
        .filter(last -> last.origin().hasOtherEtcd(now.version()))
        .isPresent()) {
      scheduler.asLeader(BackupCause.ETCD_UPGRADED);
    }
  }

  /** Runs a restore test, unless any node has run one within half the test interval. */
  private void testRestoreUnlessDone() throws E2dException {
    Duration half = settings.testRestoreInterval().dividedBy(2);
    Instant longAgo = timing.instant().minus(half);
    // Ignore test times in the future, which come from a wrong clock.
    Instant soon = timing.instant().plus(half);
    String cluster = HexId.format(member.status().clusterId());
    boolean done =
        service.list().stream()
            .filter(backup -> backup.clusterId().equals(cluster))
            .filter(backup -> !backup.drilled().isEmpty())
            .map(backup -> Instant.parse(backup.drilled()))
            .anyMatch(testRestored -> testRestored.isAfter(longAgo) && testRestored.isBefore(soon));
    if (!done) {
      service.testRestoreOwn(line -> LOG.debug("restore test: {}", line));
    }
  }
}
