package sh.crit.e2d.db.internal.etcd;

import io.etcd.jetcd.api.ResponseHeader;

/** Recognizes a restore in the headers of etcd's responses. */
public final class Revisions {
  /**
   * The smallest jump in revision that is taken as a restore. When e2d restores a cluster, it
   * raises the revision by a million for each second since the previous restore.
   */
  private static final long RESTORE_JUMP = 10_000_000;

  private Revisions() {}

  /**
   * Whether one revision can follow another without a restore. etcdutl and e2d recover can keep the
   * cluster ID, so only the jump in revision reveals the restore. If the revision really grows that
   * much while a table is idle, the table is reopened unnecessarily.
   */
  public static boolean isContinuous(long earlier, long later) {
    return later >= earlier && later - earlier < RESTORE_JUMP;
  }

  /**
   * Whether two linearizable responses show no sign of a restore. A member that has just caught up
   * can also report an older term, which only causes a needless check.
   */
  static boolean isContinuous(ResponseHeader earlier, ResponseHeader later) {
    return later.getClusterId() == earlier.getClusterId()
        && later.getRaftTerm() >= earlier.getRaftTerm()
        && isContinuous(earlier.getRevision(), later.getRevision());
  }
}
