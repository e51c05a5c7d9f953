package sh.crit.e2d.snapshot.internal.restore;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.pipeline.DbDigest;

/**
 * The disk space that unpacking a backup needs in addition to the {@link DiskReserve}: for the
 * database, and for the files that are made from it.
 *
 * @param bytes the size of the database, empty if unknown in advance
 * @param to the target file
 * @param copies the number of further copies that are made of the database
 */
record BackupSpace(String backup, OptionalLong bytes, Path to, int copies, DiskReserve reserve) {
  static BackupSpace of(Entry backup, Path to, int copies, DiskReserve reserve) {
    return new BackupSpace(backup.id(), backup.databaseBytes(), to, copies, reserve);
  }

  /**
   * Fails if there is too little free space, as far as the size is known in advance.
   *
   * @param least the size to assume if the size of the database is unknown
   * @param changes the space that the incremental backups take while they are applied
   */
  void demand(long least, long changes) throws E2dException {
    require(all(least, changes), 0);
  }

  /** Whether {@link #demand} would pass. */
  boolean fits(long least, long changes) {
    return reserve.balance(0) >= all(least, changes);
  }

  /**
   * Checks the space for the copies and the WAL again once the database is written, because
   * applying incremental backups may have made the database larger.
   */
  void demandBeside(long size) throws E2dException {
    require(beside(size), size);
  }

  private long all(long least, long changes) {
    long size = bytes.orElse(least);
    return size + DbDigest.HASH_BYTES + changes + beside(size);
  }

  /**
   * Returns the additional space for the copies and a new WAL. During a recovery (a repair), the
   * disk reserve already covers the WAL of the data directory that is being created.
   */
  private long beside(long size) {
    return size * copies + DiskReserve.NEW_LOG * (reserve.repair() ? copies - 1 : 1);
  }

  private void require(long needed, long held) throws E2dException {
    try {
      reserve.require(needed, held);
    } catch (DiskReserve.ReservedException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          Fetcher.OPERATION,
          to.toString(),
          "not enough space to unpack backup %s to %s: %s; free some space, or use another disk"
              .formatted(backup, to, e.getMessage()),
          e);
    }
  }

  /**
   * Wraps the sink so that the space is checked while writing, because other processes write too,
   * and a compressed backup may unpack to any size.
   */
  OutputStream guarded(OutputStream sink) {
    return DiskReserve.checked(
        sink,
        (more, written) -> {
          try {
            require(Math.max(more, beside(written)), written);
          } catch (E2dException e) {
            throw new UnusableObjectException(e);
          }
        });
  }
}
