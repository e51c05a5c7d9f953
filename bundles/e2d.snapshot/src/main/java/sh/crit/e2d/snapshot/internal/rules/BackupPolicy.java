package sh.crit.e2d.snapshot.internal.rules;

import java.time.Duration;
import java.util.Optional;

/** Decides which node acts on a {@link BackupCause}, and whether a full backup is then due. */
public final class BackupPolicy {
  /**
   * Incremental backups smaller than this in total restore quickly, so they need no full backup.
   */
  private static final long MIN_BYTES = 16 << 20;

  private BackupPolicy() {}

  /** What the leader's node does about a cause. */
  public enum Action {
    NOTHING,
    CHECK_SOON,
    BACK_UP_SOON,
    BACK_UP_NOW
  }

  /**
   * The cluster's last usable backup in its own timeline, even if that timeline has diverged from
   * the store's main history.
   *
   * @param sameKeys whether the backup has the cluster's current revision and keys
   * @param sameLog whether nothing besides the keys has changed either, such as a lease
   * @param changes the incremental backups that follow the backup; empty if some are missing
   * @param defect why the backup has to be replaced even if nothing has changed
   */
  public record LastBackup(
      boolean sameKeys, boolean sameLog, Optional<Changes> changes, Optional<BackupCause> defect) {}

  /** A summary of the incremental backups and their full backup. Sizes are before compression. */
  public record Changes(long bytes, long backupBytes, boolean dayOld, boolean memberLeft) {}

  public static Action ofLeader(BackupCause cause, boolean backupRuns) {
    return switch (cause.urgency) {
      case AT_ONCE -> Action.BACK_UP_NOW;
      case SOON -> Action.BACK_UP_SOON;
      case UNLESS_RUNNING -> backupRuns ? Action.NOTHING : Action.BACK_UP_SOON;
      case AT_CHECK -> Action.CHECK_SOON;
    };
  }

  /**
   * Whether a follower's node makes the backup itself.
   *
   * @param waited how long the cause has lasted
   * @param promised the time in which the leader's node should have stored the data
   * @param took how long the last backup took
   */
  public static boolean followerStepsIn(
      BackupCause cause, Duration waited, Duration promised, Duration took) {
    long millis = waited.toMillis();
    return switch (cause) {
      case COMMAND, REPLACE_NEWER -> true;
      case MEMBER_DIFFERED -> millis >= promised.toMillis();
      case CHANGES_OVERDUE -> millis >= 2 * promised.plus(took).toMillis();
      case LEADER_LATE -> millis >= 3 * Math.max(promised.toMillis(), took.toMillis());
      default -> false;
    };
  }

  /** Returns why a backup is due; empty if the last one and its incremental backups suffice. */
  public static Optional<BackupCause> due(BackupCause cause, Optional<LastBackup> found) {
    if (found.isEmpty()) {
      return Optional.of(cause == BackupCause.CHECK ? BackupCause.FIRST_BACKUP : cause);
    }
    LastBackup last = found.get();
    Optional<BackupCause> outdated =
        switch (cause) {
          case CHECK ->
              last.changes()
                  .map(BackupPolicy::causeIn)
                  .orElse(Optional.of(BackupCause.CHANGES_BROKEN));
          case COMMAND, REPLACE_NEWER -> when(!last.sameKeys() || !last.sameLog(), cause);
          default -> when(!last.sameKeys(), cause);
        };
    return outdated.or(last::defect);
  }

  private static Optional<BackupCause> causeIn(Changes changes) {
    boolean large = changes.bytes() >= Math.max(MIN_BYTES, changes.backupBytes() / 2);
    return when(large, BackupCause.CHANGES_LARGE)
        .or(() -> when(changes.dayOld(), BackupCause.DAY_OLD))
        .or(() -> when(changes.memberLeft(), BackupCause.MEMBER_LEFT));
  }

  private static Optional<BackupCause> when(boolean applies, BackupCause cause) {
    return applies ? Optional.of(cause) : Optional.empty();
  }

  /**
   * Returns the age of the last backup at which a new one is due: a day, minus a margin for the
   * wait until the next check.
   */
  public static Duration lifetime(Duration interval) {
    return Duration.ofDays(1).minus(interval.multipliedBy(2));
  }
}
