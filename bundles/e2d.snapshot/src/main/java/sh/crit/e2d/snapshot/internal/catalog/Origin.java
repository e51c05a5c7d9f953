package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.history.DivergedSource;

/**
 * The cluster, node and position in history that a backup comes from. Unknown numbers are 0, and
 * unknown strings are empty.
 *
 * @param revision the member's revision right before the snapshot; the snapshot may also contain
 *     later revisions
 * @param term the raft term right before the snapshot
 * @param index the raft index right before the snapshot
 * @param etcdVersion the member's etcd version
 * @param node the name of the node that made the backup
 * @param authVersion the version of the users and roles right before the snapshot; see {@link
 *     sh.crit.e2d.internal.etcd.client.EtcdContent#authVersion}
 */
public record Origin(
    long clusterId,
    long revision,
    long term,
    long index,
    String etcdVersion,
    String node,
    Timeline timeline,
    long authVersion,
    DivergedSource source) {
  public static final Origin UNKNOWN =
      new Origin(0, 0, 0, 0, "", "", new Timeline(0, false, 0), 0, DivergedSource.UNKNOWN);

  public Origin withAuth(long version) {
    return new Origin(
        clusterId, revision, term, index, etcdVersion, node, timeline, version, source);
  }

  /**
   * Whether users or roles may have changed since the backup, given the current auth version. If
   * the backup has no auth version, any change that the cluster ever made to them counts.
   */
  public boolean lacksAuth(long current) {
    return current != 0 && current != Math.max(1, authVersion);
  }

  /** Whether etcd's minor version has changed since the backup. */
  public boolean hasOtherEtcd(String current) {
    return !etcdVersion.isEmpty() && !Lineage.isSameLine(etcdVersion, current);
  }

  /**
   * Whether a recovery that may have lost writes happened between a previous state and this one.
   */
  public boolean hasJumpedSince(Origin previous) {
    return RestoreTime.hasJumped(previous.term, previous.revision, term, revision);
  }

  public Origin on(Timeline other) {
    return new Origin(
        clusterId, revision, term, index, etcdVersion, node, other, authVersion, source);
  }

  /** Adds the node that made the backup, if the backup diverges from the store's main history. */
  public Origin madeBy(DivergedSource maker) {
    return timeline.diverged()
        ? new Origin(
            clusterId, revision, term, index, etcdVersion, node, timeline, authVersion, maker)
        : this;
  }

  /** Returns the backup's cluster in the form that the store's owner record uses. */
  public ClusterInstance instance() {
    return ClusterInstance.of(clusterId, term, Objects.requireNonNullElse(node, ""));
  }
}
