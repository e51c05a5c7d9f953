package sh.crit.e2d.common.etcd;

/**
 * The past changes that etcd would have to send to a new watch. These are expensive: for each batch
 * of a thousand revisions, etcd loads all remaining revisions into memory, and applies no writes
 * meanwhile. If the backlog exceeds the limits below, a full backup disturbs etcd's clients less.
 *
 * @param revisions how many revisions etcd is ahead of the start of the watch
 * @param dbInUse how many bytes of etcd's database are in use
 */
public record WatchBacklog(long revisions, long dbInUse) {
  public static final long MAX_REVISIONS = 100_000;
  public static final long MAX_BYTES = 256 << 20;

  /** An upper bound for the bytes of one revision. It exceeds etcd's default request size limit. */
  private static final long LARGE_REVISION = 2 << 20;

  /** The bytes that etcd stores with each change in addition to its key and value. */
  private static final long RECORD_BYTES = 128;

  /**
   * The minimum sample size, because the mean size of fewer revisions says little about later ones.
   */
  private static final long SAMPLE = 1000;

  /**
   * Estimates whether the backlog exceeds {@link #MAX_BYTES}; only etcd's database file has the
   * exact size. A burst of writes is estimated from the growth of the database. Steady writes are
   * estimated from the size of earlier revisions, because compaction hides the growth that they
   * cause.
   *
   * @param backupBytes the size of the database in the last backup
   * @param knownRevisions the number of revisions between that backup and the start of the backlog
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
