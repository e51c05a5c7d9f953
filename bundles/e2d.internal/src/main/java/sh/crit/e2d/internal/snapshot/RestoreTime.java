package sh.crit.e2d.internal.snapshot;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time of a restore, which determines the restored cluster's revision and the age of its
 * leases.
 *
 * @param millis the time in milliseconds since 1970
 */
public record RestoreTime(long millis) {

  /**
   * The revision bump of a restore. As etcd's manual advises, it is far more than a cluster can
   * have written since its backup.
   */
  public static final long BUMP = 1_000_000_000L;

  /**
   * The amount that a recovery from quorum loss adds to the Raft term. Clients may refuse a lower
   * term than they have seen.
   */
  public static final long TERM_BUMP = 100_000;

  /**
   * A restored cluster normally starts at a time-based revision, which grows at this rate. That
   * revision exceeds what ten restores by builds before 1.0.0 have added, and stays exact in JSON
   * for centuries.
   */
  private static final long REVISIONS_PER_MILLI = 1000;

  /**
   * The time-based revision is used only if it exceeds the highest known revision by this much,
   * which equals one second. Otherwise the clock is wrong, or was wrong earlier.
   */
  private static final long MIN_LEAD = 1000 * REVISIONS_PER_MILLI;

  /**
   * The smallest revision increase that counts as the jump of a restore or recovery. It equals ten
   * seconds of time-based revisions. Two jumps that are closer together leave no time to make and
   * follow a backup.
   */
  private static final long LEAST_JUMP = 10_000 * REVISIONS_PER_MILLI;

  private static final long SINCE = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /**
   * The minimum age that is assumed for leases, because an unknown lock may have changed its holder
   * in the lost writes.
   */
  private static final Duration MIN_AGE = Duration.ofMinutes(1);

  private static final Duration UNKNOWN_AGE = Duration.ofHours(1);

  /** Returns the milliseconds since the start of 2026, from which time-based revisions count. */
  public long elapsed() {
    return Math.max(0, millis - SINCE);
  }

  /**
   * Returns the revision of a restored cluster. It is derived from the time, so that it also
   * exceeds the revisions of clusters that no node remembers, as after a restore from an old copy
   * of the backup store.
   *
   * @param highest approximately the highest revision that any node or store knows of
   */
  public long revision(long highest) {
    return above(highest, BUMP);
  }

  /**
   * Returns the revision of a cluster that was recovered from quorum loss. It stays below the
   * revision of a later restore that is unaware of the recovery.
   */
  public long recoveredRevision(long highest) {
    return above(highest, BUMP / 10);
  }

  /**
   * Whether a recovery that may have lost writes happened between two states of a cluster. The Raft
   * terms are compared, because every backup has a term, regardless of what made the backup. If a
   * term is unknown (0), the revisions are compared instead.
   */
  public static boolean hasJumped(long term, long revision, long laterTerm, long laterRevision) {
    // Half the bump is enough, because the recovered member may have missed some elections.
    return (term == 0 || laterTerm == 0)
        ? laterRevision - revision >= LEAST_JUMP
        : laterTerm - term >= TERM_BUMP / 2;
  }

  private long above(long highest, long bump) {
    long timed = REVISIONS_PER_MILLI * elapsed();
    return timed >= highest + MIN_LEAD ? timed : highest + bump;
  }

  /** Returns the age that is assumed for the leases in data that dates from the given time. */
  public Duration age(Optional<Instant> asOf) {
    Duration age =
        asOf.map(time -> Duration.between(time, Instant.ofEpochMilli(millis))).orElse(UNKNOWN_AGE);
    return age.compareTo(MIN_AGE) < 0 ? MIN_AGE : age;
  }
}
