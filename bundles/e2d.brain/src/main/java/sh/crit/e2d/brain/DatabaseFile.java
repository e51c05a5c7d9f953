package sh.crit.e2d.brain;

import java.time.Duration;

/**
 * The database file of a member. The file never shrinks automatically: etcd reuses the pages of
 * deleted keys and old revisions, and only defragmentation releases them. etcd compares the size of
 * the file, not its content, with the quota.
 *
 * @param size bytes of the file
 * @param inUse bytes that defragmentation would leave
 * @param quota the size at which etcd stops accepting writes; 0 for none
 */
public record DatabaseFile(long size, long inUse, long quota) {
  private static final long MIB = 1 << 20;

  /**
   * The minimum reclaimable space that justifies a defragmentation, which briefly stops the member.
   */
  private static final long MIN = 64 * MIB;

  private static final long MUCH = 200 * MIB;

  private static final long BYTES_PER_SECOND = 50 * MIB;

  /** Bytes that defragmentation would give back. */
  public long free() {
    return Math.max(0, size - inUse);
  }

  /** Estimates how long the member is unavailable during defragmentation, on a small machine. */
  public Duration outage() {
    return copyTime().plusSeconds(1);
  }

  /**
   * The part of the outage in which the data is copied. Online defragmentation takes only this
   * long.
   */
  public Duration copyTime() {
    return Duration.ofSeconds(1 + inUse / BYTES_PER_SECOND);
  }

  /**
   * How long to wait for an online defragmentation. etcd reports no progress, and keeps working
   * after this timeout.
   */
  public Duration onlineTimeout() {
    return outage().multipliedBy(20).plusMinutes(15);
  }

  /** Whether the file has reached 80% of the quota. */
  public boolean nearQuota() {
    return quota > 0 && size >= quota / 5 * 4;
  }

  /**
   * Whether the file is far enough below the quota for writes to succeed for more than a moment.
   */
  public boolean hasSpace() {
    return quota <= 0 || size <= quota / 20 * 19;
  }

  /** Whether the file should be defragmented. */
  public boolean isFragmented() {
    long least = quota > 0 ? Math.min(MIN, quota / 10) : MIN;
    return free() >= least && (free() > MUCH || free() >= size / 2 || nearQuota());
  }

  /**
   * The minimum time between two defragmentations. Repeating them sooner gains nothing: if keys are
   * constantly created and deleted, the file soon regains its previous size.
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
