package sh.crit.e2d.snapshot.internal.retention;

import java.util.Optional;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;

/**
 * Decides how much a backup directory (the store) may hold on a disk that etcd or a kubelet also
 * needs, and when old backups are deleted early. All methods are pure functions.
 *
 * @param held the bytes in the store
 * @param next the expected size of the next backup
 */
record StoreBudget(DiskSpace disk, long held, long next) {
  /**
   * A request to free {@code wanted} bytes if possible. Nothing is deleted unless that frees at
   * least {@code least} bytes.
   */
  record Deletion(long wanted, long least) {}

  /** The maximum size of the store in bytes. It never increases when other files fill the disk. */
  long limit() {
    return Math.max(0, held + disk.balance());
  }

  /**
   * Returns how many more bytes are needed for the next backup, its copy at snapshot.file, and the
   * incremental backups until then. Negative if there is space to spare.
   */
  long missing() {
    long changes = Math.min(DiskReserve.LOG_FILE, limit() / 8);
    return 2 * next + changes - disk.balance();
  }

  /** Whether the disk lacks the space for backups of this total size to grow by a third. */
  boolean isTightFor(long history) {
    return history + history / 3 > held - missing();
  }

  /**
   * Returns the deletion that is due, if any. A deletion must either give etcd or the kubelet the
   * space that they lack, or let backups continue without using the space reserved for them.
   */
  Optional<Deletion> deletion() {
    long shortfall = disk.shortfall();
    if (shortfall > 0) {
      return Optional.of(new Deletion(shortfall, shortfall));
    }
    return missing() > 0
        ? Optional.of(new Deletion(missing(), Math.max(0, next - disk.balance())))
        : Optional.empty();
  }
}
