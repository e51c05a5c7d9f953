package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;

/**
 * Requests the full backups that the recorder needs in order to record changes. If a request does
 * not help, it is repeated after growing pauses. Not thread-safe.
 */
public final class BackupRequests {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRequests.class);

  /**
   * The wait before a cluster's first backup. By then a restored cluster has its marker, which
   * identifies the backup that it was restored from.
   */
  static final Duration SETTLED = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final ChainRecording.RecentTimes times;
  private final AwaitedBackup waiting;
  private final Consumer<BackupCause> backupWanted;
  private final Consumer<String> problem;
  private Optional<RetryPause> pause = Optional.empty();
  private Optional<RetryPause> firstWanted = Optional.empty();
  private OptionalLong firstSeen = OptionalLong.empty();
  private Instant seen = Instant.EPOCH;

  BackupRequests(
      InstantSource clock,
      ChainRecording.RecentTimes times,
      AwaitedBackup waiting,
      Consumer<BackupCause> backupWanted,
      Consumer<String> problem) {
    this.clock = clock;
    this.times = times;
    this.waiting = waiting;
    this.backupWanted = backupWanted;

    this.problem = problem;
  }

  /** Requests a backup while recording continues. */
  public void want(BackupCause cause) {
    backupWanted.accept(cause);
  }

  /**
   * Requests a first backup, because the next scheduled one may be far away. This is needed after a
   * restore, when the newest backup belongs to the previous cluster, and when a store has lost all
   * its content.
   */
  void wantFirst(long cluster) {
    if (!firstSeen.equals(OptionalLong.of(cluster))) {
      firstSeen = OptionalLong.of(cluster);
      seen = clock.instant();
      waiting.discard();
    }
    boolean settled = !clock.instant().isBefore(seen.plus(SETTLED));
    String id = Long.toHexString(cluster);
    Instant now = clock.instant();
    if (settled && firstWanted.filter(p -> p.subject().equals(id) && !p.isOver(now)).isEmpty()) {
      firstWanted = Optional.of(RetryPause.after(firstWanted, id, now));
      LOG.info("requesting a first backup of this cluster, so that changes can be recorded");
      times.clear();
      waiting.start();
      backupWanted.accept(BackupCause.FIRST_BACKUP);
    }
    problem.accept(BackupState.FIRST_BACKUP_AWAITED);
  }

  /**
   * Suspends recording after a backup, and requests a new backup. Recording after the old backup is
   * tried again after a pause, because the problem may be temporary.
   */
  void giveUp(String base, String why) {
    // A repeated request has its own cause, which starts no second backup while one is running. A
    // large backup takes longer than the pause.
    boolean again = pause.filter(previous -> previous.subject().equals(base)).isPresent();
    pause = Optional.of(RetryPause.after(pause, base, clock.instant()));
    LOG.warn(
        "requesting a new backup, because changes cannot be recorded after the last one: {}", why);
    times.clear();
    problem.accept(
        "waiting for a new backup, and checking again at %s: %s"
            .formatted(HumanText.time(pause.get().until()), why));
    try {
      waiting.start();
    } finally {
      backupWanted.accept(again ? BackupCause.CHANGES_STILL_BROKEN : BackupCause.CHANGES_BROKEN);
    }
  }

  /** Whether the newest backup differs from the one for which {@code giveUp} was called. */
  boolean isAwaited(String newest) {
    return pause.filter(r -> !r.subject().equals(newest)).isPresent();
  }

  /** Whether {@code giveUp} was called for the newest backup, and its pause is not over yet. */
  boolean isPaused(String newest) {
    pause = pause.filter(r -> r.subject().equals(newest));
    return pause.filter(r -> !r.isOver(clock.instant())).isPresent();
  }

  void endPause() {
    pause = Optional.empty();
  }
}
