package sh.crit.e2d.core.internal.restore;

import java.nio.file.Path;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;

/**
 * Checks that the disk has space for a database that another node sends, and for the data directory
 * that is created from it.
 */
final class RestoreSpace {

  /**
   * The space needed, in multiples of the database size: one for the received file, and two more
   * while expired leases are removed from the database.
   */
  private static final int COPIES = 3;

  private RestoreSpace() {}

  /**
   * Checks that there is enough space.
   *
   * @param to a file in an existing directory
   * @throws E2dException STORAGE_UNUSABLE, with the missing amount
   */
  static void require(Path to, long bytes, String backup) throws E2dException {
    try {
      DiskReserve.forRepair(to.getParent()).require(COPIES * bytes + DiskReserve.NEW_LOG, 0);
    } catch (DiskReserve.ReservedException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "core.restore",
          to.toString(),
          "not enough disk space to restore backup %s at %s: %s"
              .formatted(backup, to.getParent(), e.getMessage()),
          e);
    }
  }
}
