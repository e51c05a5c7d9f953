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
 * Saves the values that an undelete overwrites, each to disk before it is replaced. etcd's history
 * is not enough, because it may be compacted a minute later, and a node may have no backups.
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

  /** Names the file after the cluster's revision before the run. */
  ReplacedValues(Path directory, long revision) {
    Path free = directory.resolve(PREFIX + revision);
    for (int number = 2; Files.exists(free); number++) {
      free = directory.resolve(PREFIX + revision + "-" + number);
    }
    file = free;
  }

  /** The file, if a value may have been replaced. */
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

  /** Computes the checksum for the last bytes of a record. */
  static int sum(byte[] record) {
    CRC32C sum = new CRC32C();
    sum.update(record, 0, record.length - Integer.BYTES);
    return (int) sum.getValue();
  }

  /** Syncs the records of the next transaction to disk, and returns where they begin. */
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

  /** Forgets the records of a transaction that was never sent. */
  void dropUnsent() throws E2dException {
    dropFrom(sent);
  }

  /** Forgets the records of a transaction that etcd has refused. */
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
