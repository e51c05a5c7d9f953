package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.model.Ballot;
import sh.crit.e2d.api.model.RestoreTerms;
import sh.crit.e2d.spi.standby.Standbys;

/** How a restore makes up for what has happened since its backup. */
final class TimeShift {

  /** Far more revisions than a cluster can have made since its backup, as etcd's manual advises. */
  private static final long BUMP = 1_000_000_000L;

  /** More revisions than a cluster makes in a millisecond. Earlier versions add as many. */
  private static final long BUMP_PER_MILLI = 100;

  /**
   * How fast the revision of a restore grows with its time. It is above what ten restores by
   * earlier versions have added, and stays exact in JSON for centuries.
   */
  private static final long REVISIONS_PER_MILLI = 1000;

  /** A clock that is not even a second ahead of a known revision is wrong, or was then. */
  private static final long MIN_LEAD = 1000 * REVISIONS_PER_MILLI;

  private static final long SINCE = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** A lock of which nothing is known may have changed hands in the lost writes. */
  private static final Duration MIN_AGE = Duration.ofMinutes(1);

  private static final Duration UNKNOWN_AGE = Duration.ofHours(1);

  private TimeShift() {}

  /**
   * Returns the revision of a restored cluster. It follows from the time, so that it is also above
   * those of clusters which nobody remembers, as after a restore from an old copy of the store.
   *
   * @param highest about the highest revision that any node or store knows of
   * @param restored the revision of the backup
   */
  static long revision(Ballot ballot, long highest, long restored) {
    long timed = REVISIONS_PER_MILLI * Math.max(0, ballot.time() - SINCE);
    long above = timed >= highest + MIN_LEAD ? timed : highest + BUMP;
    // The primary of a standby goes on, and must never catch up.
    return Standbys.isFollowed(ballot.backup()) ? Math.max(above, restored + bump(ballot)) : above;
  }

  /** Returns what earlier versions add to the revision of the backup. */
  static long bump(Ballot ballot) {
    return BUMP + BUMP_PER_MILLI * Math.max(0, ballot.time() - SINCE);
  }

  /** Whether time goes on for leases. On a standby only the primary ends them. */
  static boolean agesLeases(Ballot ballot) {
    return ballot.time() != 0 && !Standbys.isFollowed(ballot.backup());
  }

  /** Returns the age of a state at the time of the ballot. */
  static Duration age(Ballot ballot, Optional<Instant> asOf) {
    if (!agesLeases(ballot)) {
      return Duration.ZERO;
    }
    Duration age =
        asOf.map(time -> Duration.between(time, Instant.ofEpochMilli(ballot.time())))
            .orElse(UNKNOWN_AGE);
    return age.compareTo(MIN_AGE) < 0 ? MIN_AGE : age;
  }

  /** Returns the agreed age, or else the one that follows from the database. */
  static Duration agreedAge(Ballot ballot, Optional<Instant> asOf) {
    long agreed = ballot.terms().ageMillis();
    return agreed == RestoreTerms.DERIVED ? age(ballot, asOf) : Duration.ofMillis(agreed);
  }
}
