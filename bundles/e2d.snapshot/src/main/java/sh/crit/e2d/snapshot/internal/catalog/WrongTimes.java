package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;

/**
 * Recognises timestamps from a clock that was ahead. Such a timestamp is either still in the
 * future, or is later than the timestamp of a backup that was made after it.
 *
 * <p>When a clock that was more than 10 minutes ahead is corrected, a full backup is made, and the
 * point-in-time recovery window starts again. A restore to a time between the clock jump and that
 * backup is refused.
 */
public record WrongTimes(Listing listing, Instant now) {
  /** The tolerated clock skew between two machines. */
  private static final Duration CLOCKS = Duration.ofMinutes(10);

  /**
   * If two past timestamps are out of order by more than this, the lower one is assumed to be
   * wrong, because a machine without a hardware clock boots with a date far in the past.
   */
  private static final Duration RESET = Duration.ofDays(7);

  /** Whether a time is ahead of another by more than the tolerated clock skew. */
  public static boolean isAhead(Instant time, Instant of) {
    return time.isAfter(of.plus(CLOCKS));
  }

  /** Whether the time of a backup is wrong. */
  public boolean hasWrongTime(Entry backup) {
    Instant begun = backup.time().minus(backup.duration());
    return isWrong(begun, backup, backup.origin().revision() + 1) || isBehind(backup);
  }

  /** Whether a backup is dated much earlier than a backup with a lower revision in its timeline. */
  public boolean isBehind(Entry backup) {
    return listing.entries().stream()
        .filter(e -> e.time().isAfter(backup.time().plus(RESET)) && !isAhead(e.time(), now))
        .anyMatch(
            e -> e.sameTimeline(backup) && e.origin().revision() < backup.origin().revision());
  }

  /** Whether the timestamp of a revision in the given backup's timeline is wrong. */
  public boolean isWrong(Instant time, Entry backup, long revision) {
    return isAhead(time, now)
        || listing.entries().stream()
            .filter(later -> isAhead(time, later.time()) && time.isBefore(later.time().plus(RESET)))
            .anyMatch(later -> later.sameTimeline(backup) && later.origin().revision() >= revision);
  }

  /**
   * Whether a new backup is needed because the given revision or backup is dated in the future, and
   * no correctly dated, verified backup of that timeline contains the revision.
   */
  public boolean needsBackup(Entry backup, Instant time, long revision) {
    return (isAhead(time, now) || isAhead(backup.time(), now))
        && listing.entries().stream()
            .filter(other -> other.verified().isPresent() && !isAhead(other.time(), now))
            .noneMatch(
                other -> other.sameTimeline(backup) && other.origin().revision() >= revision);
  }
}
