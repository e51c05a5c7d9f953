package sh.crit.e2d.db.internal.key;

import com.google.protobuf.ByteString;

/**
 * The keys of a namespace, as described in {@code docs/reference/e2db-format.md}.
 *
 * @param root {@code /e2db/NAMESPACE}
 */
public record Layout(String root) {
  private static final String VOLATILE_ROOT = "/_e2d/e2db/";

  /** Returns the layout of a persistent namespace. */
  public static Layout persistent(String namespace) {
    return new Layout("/e2db/" + namespace);
  }

  /** Returns the layout of a namespace that e2d clears after a restore. */
  public static Layout ephemeral(String namespace) {
    return new Layout(VOLATILE_ROOT + "space/" + namespace);
  }

  /**
   * Returns the legacy prefix of a session's idempotency tokens, which show whether a transaction
   * has committed. The tokens are useless in a backup, so e2d clears them after a restore.
   */
  public static ByteString marks(String session) {
    return key(VOLATILE_ROOT + "mark/" + session + "/");
  }

  /** Returns the prefix of the descriptions of all tables. */
  public ByteString tables() {
    return key(root + "/table/");
  }

  /** Returns the key of a table's description. */
  public ByteString table(String table) {
    return key(root + "/table/" + table);
  }

  /** Returns the prefix of all keys of a table except its description. */
  public ByteString data(String table) {
    return key(root + "/data/" + table + "/");
  }

  /** Returns the prefix of a table's rows. */
  public ByteString rows(String table) {
    return key(root + "/data/" + table + "/row/");
  }

  /** Returns the prefix of an index's entries. */
  public ByteString index(String table, String index) {
    return key(root + "/data/" + table + "/index/" + index + "/");
  }

  /** Returns the prefix of a unique constraint's entries. */
  public ByteString unique(String table, String unique) {
    return key(root + "/data/" + table + "/unique/" + unique + "/");
  }

  /** Returns the prefix of the index entries whose values are hashed with the secret of this ID. */
  public static ByteString ofSecret(ByteString index, String secret) {
    return index.concat(key("@" + secret + "/"));
  }

  /** Returns the key that holds the last sequence number that was assigned to a row. */
  public ByteString sequence(String table) {
    return key(root + "/data/" + table + "/sequence");
  }

  /**
   * Returns the key that is written whenever a row or an index entry is deleted. Transactions
   * compare this key, because etcd's range compares do not detect deletions.
   */
  public ByteString removals(String table) {
    return key(root + "/data/" + table + "/removals");
  }

  /** Returns the prefix under which the clients that write expiry times publish their clocks. */
  public ByteString clocks(String table) {
    return key(root + "/data/" + table + "/clock/");
  }

  /** Returns the prefix of the lock queues. */
  public ByteString locks() {
    return key(root + "/lock/");
  }

  /** Returns the prefix of the election queues. */
  public ByteString elections() {
    return key(root + "/election/");
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
