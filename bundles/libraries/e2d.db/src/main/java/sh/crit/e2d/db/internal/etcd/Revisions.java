package sh.crit.e2d.db.internal.etcd;

import io.etcd.jetcd.api.ResponseHeader;

/** Detects from the headers of etcd's responses that the cluster was restored from a backup. */
public final class Revisions {
  /**
   * The smallest jump in revision that is taken as a restore. When e2d restores a cluster, it
   * raises the revision by a million for each second since the previous restore.
   */
  private static final long RESTORE_JUMP = 10_000_000;

  private Revisions() {}

  /**
   * Whether the later revision can follow the earlier one without a restore. etcdutl and {@code e2d
   * recover} can keep the cluster ID, so only a jump in revision reveals their restores. If
   * ordinary writes cause such a jump while an e2db table is idle, the table is reopened
   * unnecessarily.
   */
  public static boolean isContinuous(long earlier, long later) {
    return later >= earlier && later - earlier < RESTORE_JUMP;
  }

  /**
   * Whether two linearizable responses show no sign of a restore between them. A lower Raft term
   * counts as such a sign. A member that has just caught up can also report one, but that false
   * alarm only causes an extra check.
   */
  static boolean isContinuous(ResponseHeader earlier, ResponseHeader later) {
    return later.getClusterId() == earlier.getClusterId()
        && later.getRaftTerm() >= earlier.getRaftTerm()
        && isContinuous(earlier.getRevision(), later.getRevision());
  }
}
