package sh.crit.e2d.snapshot.internal.service;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;
import sh.crit.e2d.spi.crypto.UnusableObjectException;

/**
 * Checks the room for a database and the files that are made from it, on a disk that an etcd may
 * use: it stops when the disk is full.
 *
 * @param bytes the size of the database, empty if unknown in advance
 * @param to the target file
 * @param spare how many times its size must be free in addition
 */
record BackupSpace(String backup, OptionalLong bytes, Path to, int spare, Disk disk) {
  private static final String OPERATION = "snapshot.fetch";

  /**
   * The space that etcd reserves for the log of a new data directory, and for the segment that it
   * prepares.
   */
  private static final long LOG_BYTES = 128L << 20;

  /** How much is written between two checks. */
  private static final long STEP = 8L << 20;

  /** Returns how many bytes can still be written. */
  interface Disk {
    long free() throws IOException;
  }

  static BackupSpace of(Entry backup, Path to, int spare) {
    return new BackupSpace(backup.id(), backup.databaseBytes(), to, spare, () -> usable(to));
  }

  /** Returns the same check for a target whose existing files are deleted first. */
  static BackupSpace cleared(Entry backup, Path to, int spare) {
    Disk disk = () -> usable(to) + FileTree.size(to);
    return new BackupSpace(backup.id(), backup.databaseBytes(), to, spare, disk);
  }

  private static long usable(Path to) {
    return FreeSpace.ofSystem(to.toAbsolutePath().getParent());
  }

  /**
   * Checks the free space, as far as the size is known in advance.
   *
   * @param least the minimum size
   * @param changes the room that the changes after the backup take while they are applied
   */
  void demand(long least, long changes) throws E2dException {
    long size = bytes.orElse(least);
    require(size + DbDigest.HASH_BYTES + changes, size);
  }

  /** Whether {@link #demand} would pass. */
  boolean fits(long least, long changes) throws E2dException {
    long size = bytes.orElse(least);
    return free() >= needed(size + DbDigest.HASH_BYTES + changes, size);
  }

  /** Checks the room beside a database that was written, which changes may have made larger. */
  void demandBeside(long size) throws E2dException {
    require(0, size);
  }

  private long needed(long missing, long size) {
    return missing + (size + LOG_BYTES) * spare;
  }

  /**
   * Checks the free space.
   *
   * @param missing the rest of the database that must still be written
   * @param size of the whole database
   */
  private void require(long missing, long size) throws E2dException {
    long needed = needed(missing, size);
    long free = free();
    if (free < needed) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          to.toString(),
          "no room to unpack backup %s to %s: %s are needed and %s are free, which is %s too little"
              .formatted(
                  backup,
                  to,
                  HumanText.size(needed),
                  HumanText.size(free),
                  HumanText.size(needed - free)));
    }
  }

  private long free() throws E2dException {
    try {
      return disk.free();
    } catch (IOException e) {
      throw Fetcher.unusable(to, "cannot be examined", e);
    }
  }

  /**
   * Wraps the sink, and continues to check if the size was unknown, because a compressed backup may
   * have any size.
   */
  OutputStream guarded(OutputStream sink) {
    return bytes.isPresent() ? sink : new Guarded(sink);
  }

  private final class Guarded extends FilterOutputStream {
    private long written;
    private long next = STEP;

    Guarded(OutputStream sink) {
      super(sink);
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] content, int offset, int length) throws IOException {
      out.write(content, offset, length);
      written += length;
      if (written >= next) {
        next = written + STEP;
        try {
          require(STEP, written);
        } catch (E2dException e) {
          throw new UnusableObjectException(e);
        }
      }
    }
  }
}
