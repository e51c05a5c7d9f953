package sh.crit.e2d.snapshot.internal.recording;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecorder;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;

/** Runs the lease recorder periodically on the leader's node, and reports repeated failures. */
public final class LeaseRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRounds.class);
  private static final String NAME = "the recording of leases";
  private static final Duration PAUSE = Duration.ofSeconds(10);

  /**
   * The number of consecutive failed runs at which a problem is reported. A few failures are normal
   * while etcd restarts.
   */
  private static final int FAILURE_THRESHOLD = 6;

  private final LeaseRecorder recorder;
  private final BooleanSupplier leads;
  private final BackupStatus status;
  private final Timing timing;
  private final Loop loop = new Loop(NAME, Loop.UNLIMITED, LOG::error);
  private volatile boolean started;
  private volatile Duration nextRegular = Duration.ZERO;
  private int failures;

  public LeaseRounds(
      LeaseRecorder recorder, BooleanSupplier leads, BackupStatus status, Timing timing) {
    this.recorder = recorder;
    this.leads = leads;
    this.status = status;
    this.timing = timing;
  }

  public void start() {
    started = true;
    nextRegular = timing.elapsed().plus(PAUSE);
    loop.repeatOn(timing::after, PAUSE, this::regularTurn, PAUSE);
  }

  /** Uploads the state of the leases immediately, concurrently with the backup that is starting. */
  public void noteBackup() {
    recorder.want();
    if (started) {
      extraTurnAfter(Duration.ZERO);
    }
  }

  private Duration regularTurn() {
    Duration pause = turn();
    nextRegular = timing.elapsed().plus(pause);
    return pause;
  }

  /**
   * Schedules an extra run of the recorder. If that run finds leases that may hold locks, further
   * extra runs follow until the next regular run.
   */
  private void extraTurnAfter(Duration delay) {
    Runnable work =
        () -> {
          Duration pause = turn();
          if (pause.compareTo(PAUSE) < 0
              && timing.elapsed().plus(pause).compareTo(nextRegular) < 0) {
            extraTurnAfter(pause);
          }
        };
    timing.once(delay, NAME, work);
  }

  private synchronized Duration turn() {
    try {
      Duration pause = leads.getAsBoolean() ? recorder.turn() : PAUSE;
      failures = 0;
      status.recordResult(Topic.LEASES, "");
      return pause;
    } catch (E2dException e) {
      LOG.debug("{} has failed", NAME, e);
      if (++failures >= FAILURE_THRESHOLD) {
        status.recordResult(Topic.LEASES, e.getMessage());
      }
      return PAUSE;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
