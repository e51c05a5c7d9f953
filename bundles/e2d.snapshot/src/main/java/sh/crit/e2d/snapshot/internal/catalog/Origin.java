package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Objects;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.owner.Party;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * Where a backup comes from. Unknown numbers are 0 and unknown texts empty.
 *
 * @param revision of the member right before the snapshot, which contains at least everything up to
 *     it
 * @param term the raft term right before
 * @param index the raft index right before
 * @param etcdVersion of the member
 * @param node the name of the node that made it
 * @param authVersion of the users and roles right before; see {@link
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

  /** Whether users or roles may have changed since. Without a version, any that exist may have. */
  public boolean lacksAuth(long current) {
    return current != 0 && current != Math.max(1, authVersion);
  }

  /** Whether etcd has changed its minor version since. */
  public boolean hasOtherEtcd(String current) {
    return !etcdVersion.isEmpty() && !Lineage.isSameLine(etcdVersion, current);
  }

  /** Whether a recovery that may have lost writes lies between a previous state and this one. */
  public boolean hasJumpedSince(Origin previous) {
    return RestoreTime.hasJumped(previous.term, previous.revision, term, revision);
  }

  public Origin on(Timeline other) {
    return new Origin(
        clusterId, revision, term, index, etcdVersion, node, other, authVersion, source);
  }

  /** Names the node, if the backup is diverged. */
  public Origin madeBy(DivergedSource maker) {
    return timeline.diverged()
        ? new Origin(
            clusterId, revision, term, index, etcdVersion, node, timeline, authVersion, maker)
        : this;
  }

  /** Returns its cluster as the record of the store's owner names it. */
  public Party party() {
    return Party.of(clusterId, term, Objects.requireNonNullElse(node, ""));
  }
}
