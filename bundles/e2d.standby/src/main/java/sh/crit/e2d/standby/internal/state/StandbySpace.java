package sh.crit.e2d.standby.internal.state;

import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Keeps free space in the database of a standby. The primary's compactions are not replicated, so
 * the standby runs its own. Each time the applied changes have used an eighth of the free space, it
 * compacts up to the revision that was current the previous time. Once the database reaches three
 * quarters of the quota, it compacts all history. Not thread-safe.
 *
 * <p>A client that reads or watches from a compacted revision gets etcd's compaction error.
 *
 * <p>Repeating the primary's compactions would not help a standby with a smaller quota.
 */
public final class StandbySpace {

  public static final String RAISE = "raise quota-backend-bytes in etcd.flags";

  private static final Logger LOG = LoggerFactory.getLogger(StandbySpace.class);

  private static final String FULL =
      "this standby's database is full: e2d compacts and defragments it automatically;"
          + " if that does not free enough space, run e2d defrag, or "
          + RAISE;

  /** The bytes that etcd stores in addition to a key and its value. */
  private static final int OVERHEAD = 128;

  /**
   * With less free space than this, changes could fill the database before a compaction has
   * finished.
   */
  private static final long LITTLE_SPACE = 64L << 20;

  private final StandbyParts parts;
  private long quota;
  private long added;
  private long mark;
  private long compacted;

  public StandbySpace(StandbyParts parts) {
    this.parts = parts;
  }

  /** Returns the reason, if any, why a standby would reject writes as a primary. */
  public static Optional<String> obstacle(MemberStatus own) {
    if (hasAlarm(own, "CORRUPT")) {
      return Optional.of("this standby has etcd's CORRUPT alarm; e2d status shows how to clear it");
    }
    return hasAlarm(own, "NOSPACE") || isAtQuota(own) ? Optional.of(FULL) : Optional.empty();
  }

  /**
   * Compacts all history of a newly restored standby whose database is too full even to store the
   * cluster's role. Only newer etcd tools drop the history during the restore.
   *
   * @throws E2dException STORAGE_UNUSABLE while the database is full
   */
  public static void requireSpaceToBegin(StandbyParts parts, long revision) throws E2dException {
    if (hasAlarm(parts.node().status(), "NOSPACE")) {
      parts.etcd().compact(parts.node().clientUrl(), revision, true);
      throw full();
    }
  }

  private static E2dException full() {
    return new E2dException(ErrorCode.STORAGE_UNUSABLE, "standby.space", "", FULL);
  }

  public static boolean isAtQuota(MemberStatus own) {
    return own.dbQuota() > 0 && own.dbSize() >= own.dbQuota();
  }

  private static boolean hasAlarm(MemberStatus own, String alarm) {
    return own.problems().stream().anyMatch(problem -> problem.contains(alarm));
  }

  /**
   * Compacts the history if a compaction is due.
   *
   * @param checked the revision up to which the history may be compacted, because it has been
   *     checked for changes that did not come from the primary
   * @throws E2dException STORAGE_UNUSABLE while the database is full
   */
  public void keep(long checked) throws E2dException {
    MemberStatus own = parts.node().status();
    boolean full = hasAlarm(own, "NOSPACE");
    quota = own.dbQuota();
    long space = Math.max(0, quota - own.dbInUse());
    boolean urgent = full || (quota > 0 && own.dbSize() >= quota / 4 * 3);
    boolean grown = quota > 0 && added >= Math.max(space / 8, quota / 64);
    if (full || grown || (urgent && compacted == 0)) {
      long revision = urgent ? checked : mark;
      if (revision > compacted) {
        parts.etcd().compact(parts.node().clientUrl(), revision, space < LITTLE_SPACE);
        LOG.debug("the history before revision {} is dropped", revision);
        compacted = revision;
      }
      mark = checked;
      added = 0;
    }
    if (full) {
      throw full();
    }
  }

  /** Returns the leading part of the list that may be applied before the next {@link #keep}. */
  public List<Revision> admit(List<Revision> revisions) {
    long bytes = 0;
    int count = 0;
    while (count < revisions.size() && (count == 0 || quota <= 0 || bytes < quota / 32)) {
      bytes +=
          OVERHEAD + revisions.get(count++).changes().stream().mapToLong(StandbySpace::size).sum();
    }
    added += bytes;
    return revisions.subList(0, count);
  }

  private static long size(Change change) {
    return OVERHEAD
        + change.key().size()
        + (change instanceof Put put ? (long) put.value().size() : 0);
  }
}
