package sh.crit.e2d.common.etcd;

/**
 * The past changes that a new watch would request. For each thousand revisions that etcd sends, it
 * loads all remaining ones into memory, and applies no write meanwhile. Beyond the limits, a full
 * backup costs etcd's clients less.
 *
 * @param revisions how many revisions etcd is ahead
 * @param dbInUse how many bytes of its database are not free
 */
public record WatchBacklog(long revisions, long dbInUse) {
  public static final long MAX_REVISIONS = 100_000;
  public static final long MAX_BYTES = 256 << 20;

  /** An upper bound for one revision: more than etcd accepts in one request by default. */
  private static final long LARGE_REVISION = 2 << 20;

  /** The bytes that etcd stores with each change in addition to its key and value. */
  private static final long RECORD_BYTES = 128;

  /**
   * The minimum sample size, because the mean size of fewer revisions says little about later ones.
   */
  private static final long SAMPLE = 1000;

  /**
   * Estimates whether the changes exceed {@link #MAX_BYTES}; only etcd's file has the exact size. A
   * burst of writes is estimated from the growth of the database. Compaction hides the growth from
   * steady writes, so these are estimated from the size of earlier revisions.
   *
   * @param backupBytes the size of the database in the last backup
   * @param knownRevisions the number of revisions between that backup and the backlog
   * @param knownBytes the total size of those revisions
   */
  public boolean seemsTooLarge(long backupBytes, long knownRevisions, long knownBytes) {
    // Count the known bytes twice, because database pages may be half empty.
    long growth = dbInUse - backupBytes - 2 * knownBytes - RECORD_BYTES * knownRevisions;
    long asBefore = revisions * (knownBytes / Math.max(SAMPLE, knownRevisions));
    long most = Math.min(dbInUse, revisions * LARGE_REVISION);
    return Math.min(most, Math.max(growth, asBefore)) > MAX_BYTES;
  }
}
