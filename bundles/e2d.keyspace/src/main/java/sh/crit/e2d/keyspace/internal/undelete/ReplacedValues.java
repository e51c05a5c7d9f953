package sh.crit.e2d.keyspace.internal.undelete;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;

/**
 * Saves each value that an undelete overwrites to disk before it is replaced. etcd's history is not
 * enough, because it may be compacted a minute later, and a node may have no backups.
 *
 * <p>A record has the lengths of key and value, the lease, the key, the value, and a CRC-32C of all
 * these. The file is created with its first record, and e2d never deletes it.
 */
final class ReplacedValues implements AutoCloseable {
  static final String PREFIX = "replaced-";
  static final int HEAD = 2 * Integer.BYTES + Long.BYTES;

  private final Path file;
  private RandomAccessFile out;
  private long sent;

  /** Chooses an unused file name from the cluster's revision before the undelete. */
  ReplacedValues(Path directory, long revision) {
    Path free = directory.resolve(PREFIX + revision);
    for (int number = 2; Files.exists(free); number++) {
      free = directory.resolve(PREFIX + revision + "-" + number);
    }
    file = free;
  }

  /** Returns the file; empty if it is certain that no value was replaced. */
  Optional<Path> file() {
    return sent == 0 ? Optional.empty() : Optional.of(file);
  }

  void add(EtcdKeys.Entry entry) throws E2dException {
    ByteBuffer record =
        ByteBuffer.allocate(HEAD + entry.key().size() + entry.value().size() + Integer.BYTES);
    record.putInt(entry.key().size()).putInt(entry.value().size()).putLong(entry.lease());
    record.put(entry.key().toArray()).put(entry.value().toArray()).putInt(sum(record.array()));
    try {
      if (DiskReserve.forRepair(file.getParent()).balance(0) < record.capacity()) {
        throw new IOException("the disk has too little free space for the replaced values");
      }
      if (out == null) {
        DurableFile.create(file, new byte[0]);
        DurableFile.sync(file.getParent());
        DurableFile.sync(file.getParent().getParent());
        out = new RandomAccessFile(file.toFile(), "rw");
      }
      out.write(record.array());
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  /** Computes the checksum of a record, without its last four bytes, which hold the checksum. */
  static int sum(byte[] record) {
    CRC32C sum = new CRC32C();
    sum.update(record, 0, record.length - Integer.BYTES);
    return (int) sum.getValue();
  }

  /**
   * Syncs the records for the next etcd transaction to disk, and returns their offset in the file.
   */
  long secure() throws E2dException {
    long before = sent;
    try {
      if (out != null && out.length() > sent) {
        out.getFD().sync();
        sent = out.length();
      }
      return before;
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  /** Removes the records of a transaction that was never sent to etcd. */
  void dropUnsent() throws E2dException {
    dropFrom(sent);
  }

  /** Removes the records from this offset on, because etcd has rejected their transaction. */
  void dropFrom(long position) throws E2dException {
    sent = position;
    try {
      if (out != null) {
        out.setLength(position);
      }
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }

  @Override
  public void close() throws E2dException {
    try (RandomAccessFile open = out) {
      if (open != null) {
        open.setLength(sent);
      }
    } catch (IOException e) {
      throw Undeletion.failed(e);
    }
  }
}
