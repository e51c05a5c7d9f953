package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import sh.crit.e2d.common.files.TemporaryFile;

/**
 * Sorts the keys of expired leases on disk, by lease ID and then by key. Each entry consists of the
 * lease ID, the key's length, the record's length, the key, and the record (the key's stored
 * value). The last two are padded with zeros to whole longs.
 */
final class ExpiredKeys {
  private static final int LENGTH = 1;
  private static final int RECORD_LENGTH = 2;
  private static final int KEY = 3;

  private final WorkFiles files;
  private final TemporaryFile file;
  private final DataOutputStream out;
  private long count;

  /** Receives the keys in order. */
  interface Taker {
    /** Handles a key; {@code number} is its index among the keys of its lease, from 0. */
    void take(long number, byte[] key, byte[] record) throws IOException;
  }

  ExpiredKeys(WorkFiles files) throws IOException {
    this.files = files;
    file = files.unnamed();
    out = new DataOutputStream(new BufferedOutputStream(file, WorkFiles.BUFFER));
  }

  void add(long lease, byte[] key, byte[] record) throws IOException {
    out.writeLong(lease);
    out.writeLong(key.length);
    out.writeLong(record.length);
    out.write(Arrays.copyOf(key, words(key.length) * Long.BYTES));
    out.write(Arrays.copyOf(record, words(record.length) * Long.BYTES));
    count++;
  }

  /** Passes all keys to the taker in sorted order, and deletes the temporary files. */
  void drainTo(Taker taker) throws IOException {
    out.flush();
    try (DiskArray entries = new DiskArray(file);
        DiskQueue queue = new DiskQueue(files, count, (a, b) -> compare(entries, a, b))) {
      for (long i = 0, at = 0; i < count; i++) {
        queue.add(at);
        at += KEY + (long) words(entries.get(at + LENGTH)) + words(entries.get(at + RECORD_LENGTH));
      }
      long lease = 0;
      long number = 0;
      while (!queue.isEmpty()) {
        long at = queue.removeLeast();
        number = entries.get(at) == lease ? number + 1 : 0;
        lease = entries.get(at);
        byte[] key = bytes(entries, at + KEY, entries.get(at + LENGTH));
        taker.take(
            number,
            key,
            bytes(entries, at + KEY + words(key.length), entries.get(at + RECORD_LENGTH)));
      }
    }
  }

  private static int compare(DiskArray entries, long one, long other) {
    int order = Long.compare(entries.get(one), entries.get(other));
    long length = entries.get(one + LENGTH);
    long otherLength = entries.get(other + LENGTH);
    for (int i = 0; order == 0 && i < words(Math.min(length, otherLength)); i++) {
      order = Long.compareUnsigned(entries.get(one + KEY + i), entries.get(other + KEY + i));
    }
    return order == 0 ? Long.compare(length, otherLength) : order;
  }

  private static byte[] bytes(DiskArray entries, long at, long length) {
    ByteBuffer bytes = ByteBuffer.allocate(words(length) * Long.BYTES);
    for (int i = 0; bytes.hasRemaining(); i++) {
      bytes.putLong(entries.get(at + i));
    }
    return Arrays.copyOf(bytes.array(), (int) length);
  }

  private static int words(long bytes) {
    return (int) ((bytes + Long.BYTES - 1) / Long.BYTES);
  }
}
