package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;

/**
 * Maps each existing etcd key to its latest record, which is an entry of the bucket {@code key}.
 * Records are numbered in the order in which they are indexed. A key is identified by 127 bits of
 * its SHA-256.
 */
final class KeyIndex {
  private static final int RECORD = 0;
  private static final int CREATED = 1;
  private static final int VERSION = 2;
  private static final int LEASE = 3;

  private final MessageDigest digest = Sha256.begin();
  private final WorkFiles files;
  private final DiskTable table;
  private long records;

  KeyIndex(WorkFiles files) throws IOException {
    this.files = files;
    this.table = new DiskTable(files, LEASE + 1);
  }

  long records() {
    return records;
  }

  /**
   * Indexes a record of the backup. It is not checked against the key's earlier records, because
   * those may have been compacted.
   */
  void load(KeyRecords.Head head, boolean deletion) throws IOException {
    long row = row(head.key());
    if (deletion) {
      table.remove(row);
    } else {
      set(row, head.created(), head.version(), head.lease());
    }
    records++;
  }

  /** Indexes a change. Returns false if etcd could not have made it; the index is then unusable. */
  boolean apply(long revision, Change change) throws IOException {
    long row = row(change.key().toArray());
    long version = table.get(row, VERSION);
    boolean follows;
    if (change instanceof Put put) {
      long created = version == 0 ? revision : table.get(row, CREATED);
      follows = put.created() == created && put.version() == version + 1;
      set(row, created, put.version(), put.lease());
    } else {
      follows = version > 0;
      table.remove(row);
    }
    records++;
    return follows && change.key().size() > 0;
  }

  /**
   * Returns a predicate that tests whether a record number is the latest record of an existing key.
   */
  LongPredicate latest() throws IOException {
    DiskArray bits = new DiskArray(files, records / Long.SIZE + 1);
    table.forEach(row -> {
      long number = table.get(row, RECORD);
      bits.set(number / Long.SIZE, bits.get(number / Long.SIZE) | bit(number));
    });
    return number -> (bits.get(number / Long.SIZE) & bit(number)) != 0;
  }

  /**
   * For each key that has a lease, calls the action with the lease ID and the key's hash, as {@code
   * KnownLeases.share} computes it.
   */
  void forEachLease(BiConsumer<Long, Long> action) {
    table.forEach(row -> {
      if (table.get(row, LEASE) != 0) {
        action.accept(table.get(row, LEASE), table.name(row));
      }
    });
  }

  private static long bit(long number) {
    return 1L << (number % Long.SIZE);
  }

  private long row(byte[] key) throws IOException {
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(key));
    return table.findOrAdd(hash.getLong(0) | 1, hash.getLong(Long.BYTES));
  }

  private void set(long row, long created, long version, long lease) {
    table.set(row, RECORD, records);
    table.set(row, CREATED, created);
    table.set(row, VERSION, version);
    table.set(row, LEASE, lease);
  }
}
