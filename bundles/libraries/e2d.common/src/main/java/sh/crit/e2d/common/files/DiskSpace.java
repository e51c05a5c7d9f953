package sh.crit.e2d.common.files;

import java.util.stream.LongStream;

/**
 * The free bytes of a disk, and how many of them are reserved. All methods are pure functions. The
 * reserve never shrinks as the disk fills.
 *
 * @param log the bytes reserved for the growth of etcd's WAL. On a disk without etcd, they are a
 *     safety margin above the threshold
 * @param copy the bytes reserved for a second copy of the database, which etcd needs for a
 *     defragmentation or to catch up with the leader
 * @param threshold the eviction threshold of a running kubelet, or 0
 * @param hasEtcd whether etcd may use the disk
 */
public record DiskSpace(long free, long log, long copy, long threshold, boolean hasEtcd) {
  /** The space for the five WAL files that etcd keeps, and the one that it preallocates. */
  private static final long GROWN_LOG = 3 * DiskReserve.NEW_LOG;

  /**
   * The space on a disk that etcd may use.
   *
   * @param held the bytes that the caller's own files take on the disk
   */
  public static DiskSpace of(long size, long free, long held, long database, long threshold) {
    // Cap the copy at the space that is used on this disk, because a larger database must be on
    // another disk.
    long copy = Math.min(database, Math.max(0, size - free - held));
    return new DiskSpace(free, Math.min(GROWN_LOG, size / 4), copy, threshold, true);
  }

  /** Returns the space of the same disk, assuming that etcd does not use it. */
  public DiskSpace withoutEtcd() {
    return new DiskSpace(free, log, 0, threshold, false);
  }

  /** Returns the same disk after this many more bytes were written. */
  public DiskSpace after(long bytes) {
    return new DiskSpace(free - bytes, log, copy, threshold, hasEtcd);
  }

  /**
   * The bytes that must stay free, so that etcd can use the space that is reserved for it without
   * causing pod evictions.
   */
  public long reserved() {
    return threshold + log + copy;
  }

  /** The bytes that may still be written; negative if less than the reserve is free. */
  public long balance() {
    return free - reserved();
  }

  /**
   * Returns how many bytes must be freed to meet the smallest unmet need, or 0 if the whole reserve
   * is free. The needs are: etcd's next WAL file, its whole WAL, the WAL plus a copy of the
   * database, the kubelet's eviction threshold, and the whole reserve.
   */
  public long shortfall() {
    LongStream ofEtcd =
        hasEtcd
            ? LongStream.of(Math.min(log, DiskReserve.TO_BEGIN), log, log + copy)
            : LongStream.empty();
    return LongStream.concat(ofEtcd, LongStream.of(threshold, reserved()))
        .filter(need -> need > Math.max(0, free))
        .map(need -> need - free)
        .min()
        .orElse(0);
  }
}
