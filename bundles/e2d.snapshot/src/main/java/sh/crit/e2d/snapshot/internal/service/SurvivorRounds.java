package sh.crit.e2d.snapshot.internal.service;

import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.Backoff;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;

/**
 * Saves the member's data to the backup store while its etcd runs without a quorum. No node makes
 * incremental backups then, and this node may have the only copy of the latest writes.
 */
public final class SurvivorRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SurvivorRounds.class);
  private static final Duration TICK = Duration.ofSeconds(2);

  /** How long to wait for a leader before storing the data. An election takes less time. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(6);

  /** How long a member must be unresponsive before a full backup is made. It may only be busy. */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private static final Backoff RETRY = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  private final NodeFiles files;
  private final OwnMember member;
  private final BackupRunner runner;
  private final BackupStatus status;
  private final Timing timing;
  private final Loop loop = new Loop("the backup without a quorum", Loop.UNLIMITED, LOG::error);

  private Duration since = Duration.ZERO;
  private Duration due = Duration.ZERO;
  private long written;
  private int failures;

  /** The modification time that the database file had when its data was last saved to the store. */
  private long stored;

  public SurvivorRounds(
      NodeFiles files, OwnMember member, BackupRunner runner, BackupStatus status, Timing timing) {
    this.files = files;
    this.member = member;
    this.runner = runner;
    this.status = status;
    this.timing = timing;
  }

  public void start() {
    loop.repeatOn(timing::after, TICK, this::turn, ELECTION_TIMEOUT);
  }

  private enum Answer {
    NO_LEADER,
    /**
     * The member does not answer. It may lack a quorum, without which etcd accepts no logins and
     * does not answer after a restart. It may also just be busy.
     */
    NONE,
    /** Nothing has to be saved, for example because the member has a leader or is not running. */
    NO_NEED
  }

  private Duration turn() {
    long before = written;
    written = files.database().toFile().lastModified();
    // Do not ask a member whose database has just changed, because it has a quorum, or one whose
    // data is already saved.
    Answer answer = written != before || written == stored ? Answer.NO_NEED : ask();
    Duration now = timing.elapsed();
    if (answer == Answer.NO_NEED) {
      since = now;
      due = now.plus(ELECTION_TIMEOUT);
      failures = 0;
      status.recordResult(BackupStatus.Topic.SURVIVOR, "");
    } else if (now.compareTo(due) >= 0) {
      store(answer == Answer.NO_LEADER || now.minus(since).compareTo(SILENCE) >= 0);
    }
    // Poll an unresponsive member less often: each request may cost a login, which makes a busy
    // etcd even slower.
    return answer == Answer.NONE ? ELECTION_TIMEOUT : TICK;
  }

  private void store(boolean mayBackUp) {
    try {
      if (runner.storeSurvivor(mayBackUp)) {
        stored = written;
      }
    } catch (E2dException e) {
      if (failures++ == 0) {
        LOG.warn("the latest writes of this member are not stored: {}", e.getMessage());
      }
      due = timing.elapsed().plus(RETRY.after(failures));
    }
  }

  private Answer ask() {
    try {
      return member.status().leaderId() == 0 ? Answer.NO_LEADER : Answer.NO_NEED;
    } catch (E2dException e) {
      LOG.trace("the member does not report its leader", e);
      return isRunning() ? Answer.NONE : Answer.NO_NEED;
    }
  }

  private boolean isRunning() {
    try {
      return ProcessRecord.read(files.etcdPid()).flatMap(ProcessRecord::find).isPresent();
    } catch (IOException e) {
      LOG.debug("it is not known whether etcd runs", e);
      return false;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
