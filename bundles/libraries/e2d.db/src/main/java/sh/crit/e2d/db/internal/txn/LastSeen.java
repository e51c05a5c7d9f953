package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.ResponseHeader;
import sh.crit.e2d.db.internal.etcd.Revisions;

/**
 * The cluster ID and revision at which a table was last seen. Comparing them with the headers of
 * etcd's responses detects a restore without an extra request.
 *
 * @param cluster the cluster ID; 0 if unknown
 * @param revision the highest revision at which the table was read, written or watched
 * @param restores how many restores were detected. Data that was read while this count was lower is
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
   * Returns a copy with the given revision. A revision that goes back or jumps far ahead is
   * ignored, so that a write does not hide a restore from the next read.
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
