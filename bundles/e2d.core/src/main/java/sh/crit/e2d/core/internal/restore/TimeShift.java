package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.internal.standby.Standbys;

/** Compensates a restored cluster's revision and leases for the time since its backup. */
final class TimeShift {

  /** The revision bump per millisecond, more than a cluster can write in that time. */
  private static final long BUMP_PER_MILLI = 100;

  private TimeShift() {}

  /**
   * Returns the revision of a restored cluster.
   *
   * @param highest approximately the highest revision that any node or store knows of
   * @param restored the revision of the backup
   */
  static long revision(Ballot ballot, long highest, long restored) {
    long above = new RestoreTime(ballot.time()).revision(highest);
    // The primary of a standby keeps writing, and its revision must never catch up with the
    // standby's.
    return Standbys.isFollowed(ballot.backup()) ? Math.max(above, restored + bump(ballot)) : above;
  }

  /**
   * Returns the amount that is added to the backup's revision for a standby, or if the terms
   * specify no revision.
   */
  static long bump(Ballot ballot) {
    return RestoreTime.BUMP + BUMP_PER_MILLI * new RestoreTime(ballot.time()).elapsed();
  }

  /**
   * Whether leases age during the time since the backup. On a standby they do not, because only the
   * primary expires them.
   */
  static boolean agesLeases(Ballot ballot) {
    return ballot.time() != 0 && !Standbys.isFollowed(ballot.backup());
  }

  /** Returns the age of a state at the time of the ballot. */
  static Duration age(Ballot ballot, Optional<Instant> asOf) {
    return agesLeases(ballot) ? new RestoreTime(ballot.time()).age(asOf) : Duration.ZERO;
  }

  /**
   * Returns the age of the backup that the nodes have agreed on, or else computes it from {@code
   * asOf}.
   */
  static Duration agreedAge(Ballot ballot, Optional<Instant> asOf) {
    long agreed = ballot.terms().ageMillis();
    return agreed == RestoreTerms.DERIVED ? age(ballot, asOf) : Duration.ofMillis(agreed);
  }
}
