package sh.crit.e2d.snapshot.internal.pipeline;

/**
 * The database in a backup, without the hash that etcd appends.
 *
 * @param sha256 in hexadecimal digits, the same as etcd's hash
 * @param proven whether etcd's hash was present and right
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
