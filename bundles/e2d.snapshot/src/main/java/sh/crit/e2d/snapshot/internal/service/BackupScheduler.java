package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.recording.BackupDuty;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.BackupQueue;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Schedule.Job;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;

/** Starts all backups except those that a command requests. Safe for several threads. */
public final class BackupScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);

  /** The delay of the first backup, which gives a new leader's node time for other work. */
  private static final Duration BEFORE_FIRST = Duration.ofSeconds(5);

  private final BackupSettings settings;
  private final BackupQueue queue;
  private final BackupRunner runner;
  private final OwnMember member;
  private final BackupDuty duty;
  private final Optional<Recorder> recorder;
  private final Timing timing;
  private final AtomicLong cluster = new AtomicLong();
  private final AtomicBoolean reporting = new AtomicBoolean();

  public BackupScheduler(
      BackupSettings settings,
      BackupQueue queue,
      BackupRunner runner,
      OwnMember member,
      BackupDuty duty,
      Optional<Recorder> recorder,
      Timing timing) {
    this.settings = settings;
    this.queue = queue;
    this.runner = runner;
    this.member = member;
    this.duty = duty;
    this.recorder = recorder;
    this.timing = timing;
  }

  public void start(Function<Job, Schedule> scheduler, BackupStatus status) {
    BooleanSupplier leads = recorder.isPresent() ? this::leads : this::noticingRestore;
    queue.wakes(
        scheduler.apply(
            new Job("backup", settings.interval(), BEFORE_FIRST, leads, this::turn, status::next)));
  }

  boolean leads() {
    return duty.leads();
  }

  /**
   * Requests a backup on the leader's node. If the backup fails, the next scheduled run retries it.
   */
  void asLeader(BackupCause cause) throws E2dException {
    if (queue.request(cause)) {
      turn();
    }
  }

  /** Makes a backup on a follower's node, in place of the leader's node. */
  BackupView stepIn(BackupCause cause) throws E2dException {
    return make(Topic.FOLLOWER, cause);
  }

  /**
   * Requests a backup asynchronously. On a follower's node, the backup is made in place of the
   * leader's node. Does nothing while an earlier call is still being handled.
   */
  public void report(BackupCause cause) {
    if (reporting.compareAndSet(false, true)) {
      timing.once(Duration.ZERO, "a requested backup", () -> actOn(cause));
    }
  }

  private void actOn(BackupCause cause) {
    try {
      if (leads()) {
        asLeader(cause);
      } else {
        stepIn(cause);
      }
    } catch (E2dException e) {
      LOG.warn("{}, and a full backup has failed: {}", cause.reason(), e.getMessage());
    } finally {
      reporting.set(false);
    }
  }

  private void turn() throws E2dException {
    BackupCause regular = settings.auto() ? BackupCause.CHECK : BackupCause.INTERVAL;
    queue.serve(regular, cause -> make(Topic.BACKUP, cause));
    recorder.ifPresent(Recorder::noteNewBackup);
  }

  private BackupView make(Topic topic, BackupCause cause) throws E2dException {
    return runner.make(topic, cause, true, line -> LOG.debug("backup: {}", line));
  }

  /**
   * Returns whether this node is the leader's node, and requests a backup if the cluster ID has
   * changed, as it does in a restore. Until a restored cluster has its first backup, losing all
   * members would undo the restore. Not used if there is a recorder of incremental backups, which
   * requests that backup itself.
   */
  private boolean noticingRestore() {
    if (!leads()) {
      // Forget the cluster ID, because a node makes a backup anyway when it becomes the leader.
      cluster.set(0);
      return false;
    }
    try {
      long now = member.status().clusterId();
      long before = cluster.getAndSet(now);
      if (before != 0 && before != now) {
        queue.request(BackupCause.OWNER_CHANGED);
      }
    } catch (E2dException e) {
      LOG.debug("the member does not tell its cluster", e);
    }
    return true;
  }
}
