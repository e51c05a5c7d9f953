package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;

/**
 * Recognises timestamps from a clock that was ahead. Such a timestamp is in the future or, once it
 * has passed, is later than the timestamp of a newer backup.
 *
 * <p>When a clock that was more than 10 minutes ahead is corrected, a full backup is made, and the
 * recovery window starts again. A restore to a time between the clock jump and that backup is
 * refused.
 */
public record WrongTimes(Listing listing, Instant now) {
  /** How far the clocks of two machines may differ. */
  private static final Duration CLOCKS = Duration.ofMinutes(10);

  /**
   * If two times are out of order by more than this and both have passed, the earlier one is
   * assumed to be wrong, because a machine without a hardware clock starts in the past.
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

  /** Whether a backup is dated much earlier than a backup that precedes it. */
  public boolean isBehind(Entry backup) {
    return listing.entries().stream()
        .filter(e -> e.time().isAfter(backup.time().plus(RESET)) && !isAhead(e.time(), now))
        .anyMatch(
            e -> e.sameTimeline(backup) && e.origin().revision() < backup.origin().revision());
  }

  /** Whether the time of a recorded change in the given backup's timeline is wrong. */
  public boolean isWrong(Instant time, Entry backup, long revision) {
    return isAhead(time, now)
        || listing.entries().stream()
            .filter(later -> isAhead(time, later.time()) && time.isBefore(later.time().plus(RESET)))
            .anyMatch(later -> later.sameTimeline(backup) && later.origin().revision() >= revision);
  }

  /**
   * Whether a state in the given backup's timeline needs a new backup, because it is dated in the
   * future and no backup with a correct time covers it.
   */
  public boolean needsBackup(Entry backup, Instant time, long revision) {
    return (isAhead(time, now) || isAhead(backup.time(), now))
        && listing.entries().stream()
            .filter(other -> other.verified().isPresent() && !isAhead(other.time(), now))
            .noneMatch(
                other -> other.sameTimeline(backup) && other.origin().revision() >= revision);
  }
}
