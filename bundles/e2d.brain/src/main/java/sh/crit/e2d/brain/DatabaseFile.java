package sh.crit.e2d.brain;

import java.time.Duration;

/**
 * The database file of a member. It never shrinks by itself: etcd reuses the pages of deleted keys
 * and old revisions, and only defragmentation gives them back. etcd compares the size of the file,
 * not its content, with the quota.
 *
 * @param size bytes of the file
 * @param inUse bytes that defragmentation would leave
 * @param quota the size at which etcd stops accepting writes; 0 for none
 */
public record DatabaseFile(long size, long inUse, long quota) {
  private static final long MIB = 1 << 20;

  /** Defragmentation stops the member for a moment, which less free space is not worth. */
  private static final long MIN = 64 * MIB;

  private static final long MUCH = 200 * MIB;

  private static final long BYTES_PER_SECOND = 50 * MIB;

  /** Bytes that defragmentation would give back. */
  public long free() {
    return Math.max(0, size - inUse);
  }

  /** About how long the member is away when it is defragmented, on a small machine. */
  public Duration outage() {
    return copyTime().plusSeconds(1);
  }

  /** The part of the outage in which the data is copied. A running etcd needs no more. */
  public Duration copyTime() {
    return Duration.ofSeconds(1 + inUse / BYTES_PER_SECOND);
  }

  /** How long to wait for a running etcd. It reports no progress, and continues after this time. */
  public Duration onlineTimeout() {
    return outage().multipliedBy(20).plusMinutes(15);
  }

  /** Whether four fifths of the quota are reached. */
  public boolean nearQuota() {
    return quota > 0 && size >= quota / 5 * 4;
  }

  /** Whether writes are possible again, for more than a moment. */
  public boolean hasSpace() {
    return quota <= 0 || size <= quota / 20 * 19;
  }

  /** Whether the file should be defragmented. */
  public boolean isFragmented() {
    long least = quota > 0 ? Math.min(MIN, quota / 10) : MIN;
    return free() >= least && (free() > MUCH || free() >= size / 2 || nearQuota());
  }

  /**
   * The shortest time between two defragmentations. Where keys come and go, the file soon has its
   * previous size again, and nothing was gained.
   *
   * @param full whether etcd accepts no writes because of its quota
   */
  public Duration pause(boolean full) {
    if (full) {
      return Duration.ofMinutes(5);
    }
    return nearQuota() ? Duration.ofHours(1) : Duration.ofDays(1);
  }
}
