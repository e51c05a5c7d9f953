package sh.crit.e2d.snapshot.internal.pipeline;

/**
 * The size and hash of the database in a backup, excluding the hash that etcd appends.
 *
 * @param sha256 the database's SHA-256 in hexadecimal, which is the same hash that etcd computes
 * @param proven whether etcd's hash was present and correct
 */
public record DbDigest(long bytes, String sha256, boolean proven) {
  public static final int HASH_BYTES = 32;

  /** The value for a database that has not been read, or is unreadable. */
  public static final DbDigest UNKNOWN = new DbDigest(0, "", false);

  /** Returns the database's size after a restore, including etcd's hash if there was one. */
  public long restoredBytes() {
    return proven ? bytes + HASH_BYTES : bytes;
  }
}
