package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.ResponseHeader;
import sh.crit.e2d.db.internal.etcd.Revisions;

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

  /** Whether the response to a later linearizable request comes from a restored cluster. */
  public boolean showsRestore(ResponseHeader later) {
    return cluster != 0
        && (later.getClusterId() != cluster
            || !Revisions.isContinuous(revision, later.getRevision()));
  }

  /** Returns the result of seeing the table in a response. */
  public LastSeen at(ResponseHeader header) {
    return new LastSeen(header.getClusterId(), header.getRevision(), restores, false);
  }

  /** Ignores a jump, so that a write does not hide a restore from the next read. */
  LastSeen atLeast(long reached) {
    return Revisions.isContinuous(revision, reached)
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
