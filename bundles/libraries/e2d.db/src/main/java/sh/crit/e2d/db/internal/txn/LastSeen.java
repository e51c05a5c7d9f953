package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.ResponseHeader;
import sh.crit.e2d.db.internal.etcd.Revisions;

/**
 * The cluster and revision at which a table was last seen. The headers of etcd's responses are
 * compared with them, so that a restore is detected without an extra request.
 *
 * @param cluster the cluster ID; 0 if unknown
 * @param revision the highest revision at which the table was read, written or watched
 * @param restores how many restores were detected. Anything that was read at a lower count is
 *     outdated
 * @param dropped whether the table has since been found to be dropped
 */
public record LastSeen(long cluster, long revision, long restores, boolean dropped) {
  static final LastSeen NEVER = new LastSeen(0, 0, 0, false);

  /** Whether the response to a later linearizable request comes from a restored cluster. */
  public boolean showsRestore(ResponseHeader later) {
    return cluster != 0
        && (later.getClusterId() != cluster
            || !Revisions.isContinuous(revision, later.getRevision()));
  }

  /** Returns a copy with the cluster ID and revision of a response. */
  public LastSeen at(ResponseHeader header) {
    return new LastSeen(header.getClusterId(), header.getRevision(), restores, false);
  }

  /**
   * Advances the revision. A jump is ignored, so that a write does not hide a restore from the next
   * read.
   */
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
