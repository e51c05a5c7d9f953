package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.delta.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Schedule.Job;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;

/** The backups that the leader's node makes without an order. Safe for several threads. */
final class LeaderBackups {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderBackups.class);

  /** Gives a node that has just become the leader time for other work. */
  private static final Duration BEFORE_FIRST = Duration.ofSeconds(5);

  private static final Duration AUTH_CHECK = Duration.ofSeconds(10);

  private final BackupSettings settings;
  private final SnapshotService service;
  private final OwnMember member;
  private final Optional<Recorder> recorder;

  /** Counts the requests for a full backup. One stands until a later backup has succeeded. */
  private final AtomicLong requested = new AtomicLong();

  private final AtomicLong authVersion = new AtomicLong();
  private final AtomicLong cluster = new AtomicLong();
  private volatile long served;
  private volatile boolean making;
  private volatile Optional<Schedule> schedule = Optional.empty();

  LeaderBackups(
      BackupSettings settings,
      SnapshotService service,
      OwnMember member,
      Optional<Recorder> recorder) {
    this.settings = settings;
    this.service = service;
    this.member = member;
    this.recorder = recorder;
  }

  void start(Function<Job, Schedule> scheduler, BooleanSupplier leads, BackupStatus status) {
    BooleanSupplier checked = recorder.isPresent() ? leads : () -> noticingRestore(leads);
    schedule =
        Optional.of(
            scheduler.apply(
                new Job(
                    "backup",
                    settings.interval(),
                    BEFORE_FIRST,
                    checked,
                    this::turn,
                    status::next)));
    if (settings.auto()) {
      var unused =
          scheduler.apply(
              new Job(
                  "check of users and roles",
                  AUTH_CHECK,
                  BEFORE_FIRST,
                  leads,
                  this::checkAuth,
                  time -> {}));
    }
  }

  /** Requests a full backup, and returns at once. */
  void soon() {
    requested.incrementAndGet();
    schedule.ifPresent(Schedule::soon);
  }

  /** Requests the backup with which a recording begins, unless one is being made. */
  void first() {
    if (!making) {
      soon();
    }
  }

  /** Takes the next turn now, and returns at once. */
  void hurry() {
    schedule.ifPresent(Schedule::soon);
  }

  /** Makes a full backup. If that fails, the next turn does. */
  void now() throws E2dException {
    requested.incrementAndGet();
    turn();
  }

  private void turn() throws E2dException {
    long requests = requested.get();
    Consumer<String> progress = line -> LOG.debug("backup: {}", line);
    making = true;
    try {
      if (settings.auto() && requests == served) {
        service.makeIfDue(progress);
      } else {
        service.makeScheduled(Topic.BACKUP, progress);
        served = requests;
      }
    } finally {
      making = false;
    }
    recorder.ifPresent(Recorder::noteNewBackup);
  }

  /**
   * Tells whether this node leads, and brings the next turn forward if it leads another cluster
   * than before. Until a restored cluster has its first backup, a total loss undoes the restore. A
   * recorder asks for that backup itself.
   */
  private boolean noticingRestore(BooleanSupplier leads) {
    if (!leads.getAsBoolean()) {
      // A new leader's node makes a backup anyway.
      cluster.set(0);
      return false;
    }
    try {
      long now = member.status().clusterId();
      long before = cluster.getAndSet(now);
      if (before != 0 && before != now) {
        soon();
      }
    } catch (E2dException e) {
      LOG.debug("the member does not tell its cluster", e);
    }
    return true;
  }

  /** This only brings the next turn forward, which compares the member with the last backup. */
  private void checkAuth() {
    long now = member.authVersion(settings.database());
    if (now != 0 && authVersion.getAndSet(now) != now) {
      schedule.ifPresent(Schedule::soon);
    }
  }
}
