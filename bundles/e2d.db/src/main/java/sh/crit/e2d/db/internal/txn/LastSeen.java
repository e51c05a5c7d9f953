package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.ResponseHeader;

/**
 * Where a table was last seen. The headers of etcd's responses are compared with it, so that a
 * restore is noticed without an extra request.
 *
 * @param cluster the cluster ID; 0 if unknown
 * @param revision the highest one at which the table was read, written or watched
 * @param restores how many were noticed. Anything that was read under a lower number is outdated
 * @param dropped whether the table was found to be dropped since
 */
public record LastSeen(long cluster, long revision, long restores, boolean dropped) {
  static final LastSeen NEVER = new LastSeen(0, 0, 0, false);

  /** e2d raises the revision by a million for each second since the previous restore. */
  private static final long RESTORE_JUMP = 10_000_000;

  /**
   * Whether a revision can follow another without a restore. etcdutl and e2d recover can keep the
   * cluster ID, so that only the jump reveals it. A table that was idle for so many real revisions
   * is opened again without need.
   */
  public static boolean isContinuous(long earlier, long later) {
    return later >= earlier && later - earlier < RESTORE_JUMP;
  }

  /** Whether the response to a later linearizable request comes from a restored cluster. */
  public boolean showsRestore(ResponseHeader later) {
    return cluster != 0
        && (later.getClusterId() != cluster || !isContinuous(revision, later.getRevision()));
  }

  /** Returns the result of seeing the table in a response. */
  public LastSeen at(ResponseHeader header) {
    return new LastSeen(header.getClusterId(), header.getRevision(), restores, false);
  }

  /** Ignores a jump, so that a write does not hide a restore from the next read. */
  LastSeen atLeast(long reached) {
    return isContinuous(revision, reached)
        ? new LastSeen(cluster, reached, restores, dropped)
        : this;
  }

  LastSeen restored() {
    return new LastSeen(cluster, revision, restores + 1, dropped);
  }

  public LastSeen asDropped() {
    return new LastSeen(cluster, revision, restores, true);
  }
}
