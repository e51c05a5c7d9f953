package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.internal.standby.Standbys;

/** Adjusts a restored cluster's revision and leases for the time that passed since its backup. */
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
    // A standby cluster's primary keeps writing, and the primary's revision must never catch up
    // with the standby's.
    return Standbys.isFollowed(ballot.backup()) ? Math.max(above, restored + bump(ballot)) : above;
  }

  /**
   * Returns the amount that is added to the backup's revision. It applies to a standby cluster, and
   * to a restore for which the nodes have agreed on no revision.
   */
  static long bump(Ballot ballot) {
    return RestoreTime.BUMP + BUMP_PER_MILLI * new RestoreTime(ballot.time()).elapsed();
  }

  /**
   * Whether the time since the backup counts against the leases' TTLs. On a standby cluster it does
   * not, because only its primary expires leases.
   */
  static boolean agesLeases(Ballot ballot) {
    return ballot.time() != 0 && !Standbys.isFollowed(ballot.backup());
  }

  /** Returns the backup's age when the restore was proposed, or zero if leases do not age. */
  static Duration age(Ballot ballot, Optional<Instant> asOf) {
    return agesLeases(ballot) ? new RestoreTime(ballot.time()).age(asOf) : Duration.ZERO;
  }

  /** Returns the backup's age as agreed by the nodes, or else computes it from {@code asOf}. */
  static Duration agreedAge(Ballot ballot, Optional<Instant> asOf) {
    long agreed = ballot.terms().ageMillis();
    return agreed == RestoreTerms.DERIVED ? age(ballot, asOf) : Duration.ofMillis(agreed);
  }
}
