package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.time.Instant;
import sh.crit.e2d.api.model.Ballot;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.standby.Standbys;

/** How a restore makes up for what has happened since its backup. */
public final class TimeShift {

  /** Far more revisions than a cluster can have made since its backup, as etcd's manual advises. */
  private static final long BUMP = 1_000_000_000L;

  /**
   * Far more revisions than a cluster makes in a millisecond, so that a second restore of a backup
   * goes beyond all that the first one made of it.
   */
  private static final long BUMP_PER_MILLI = 100;

  private static final long SINCE = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /**
   * The margin for the age of a backup: it is as old as the start of its creation, and clocks
   * differ.
   */
  private static final Duration LEAST_AGE = Duration.ofMinutes(1);

  private static final Duration UNKNOWN_AGE = Duration.ofHours(1);

  private TimeShift() {}

  /** Depends only on the ballot, so that all founders get the same result. */
  static long bump(Ballot ballot) {
    return bumpAt(ballot.time());
  }

  /** Returns what a restore at that time adds to the revision of its backup. */
  public static long bumpAt(long epochMillis) {
    return BUMP + BUMP_PER_MILLI * Math.max(0, epochMillis - SINCE);
  }

  /** Depends only on the ballot and the backup, so that all founders get the same result. */
  static Duration age(Ballot ballot, Backups.Fetched fetched) {
    // On a standby only the primary ends leases.
    if (ballot.time() == 0 || Standbys.isFollowed(ballot.backup())) {
      return Duration.ZERO;
    }
    Duration age =
        fetched
            .asOf()
            .map(asOf -> Duration.between(asOf, Instant.ofEpochMilli(ballot.time())))
            .orElse(UNKNOWN_AGE);
    return age.compareTo(LEAST_AGE) < 0 ? LEAST_AGE : age;
  }
}
