package sh.crit.e2d.common.files;

import java.util.stream.LongStream;

/**
 * The free bytes of a disk, and how many of them are reserved. All methods are pure functions. The
 * reserve never shrinks as the disk fills.
 *
 * @param log reserved for the growth of etcd's log. On a disk without etcd, it is the margin above
 *     the threshold
 * @param copy reserved for a second database, which etcd needs to be defragmented or to catch up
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
    // If the database is larger than all files on this disk, it is on another disk, so cap its
    // size.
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

  /** The bytes that stay free, so that etcd can use its share without causing an eviction. */
  public long reserved() {
    return threshold + log + copy;
  }

  /** The bytes that may still be written; negative if the reserve is incomplete. */
  public long balance() {
    return free - reserved();
  }

  /**
   * Returns the fewest bytes that are worth freeing, or 0 if the whole reserve is free. That amount
   * meets the smallest unmet need: etcd's next log file, its whole log, a second database, the
   * kubelet's eviction threshold, or all of these together.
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
