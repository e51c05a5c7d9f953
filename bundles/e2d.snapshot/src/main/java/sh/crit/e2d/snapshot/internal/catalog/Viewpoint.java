package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Map;

/**
 * Tells a listing which backups with the ID of this node's cluster are that cluster's own.
 *
 * @param clusterId 0 if it is not known
 * @param members their fingerprints by address; empty if they are not known
 * @param diverged whether the cluster has only diverged backups of its own
 * @param ownsStore whether it may delete other backups than those
 */
public record Viewpoint(
    long clusterId, Map<String, String> members, boolean diverged, boolean ownsStore) {
  /** For a reader that belongs to no cluster. */
  public static final Viewpoint NONE = new Viewpoint(0, Map.of(), false, true);

  public Viewpoint withDiverged(boolean other) {
    return new Viewpoint(clusterId, members, other, ownsStore);
  }

  /** Whether a backup has this cluster's ID, but belongs to another history. */
  public boolean disowns(Entry backup) {
    Origin origin = backup.origin();
    if (clusterId == 0 || origin.clusterId() != clusterId) {
      return false;
    }
    return origin.timeline().diverged() ? !mayBeMember(origin.source()) : diverged;
  }

  /** Whether a backup is a diverged one of another cluster, which protects nothing of this one. */
  public boolean isOthersDiverged(Entry backup) {
    return backup.origin().timeline().diverged()
        && (backup.origin().clusterId() != clusterId || disowns(backup));
  }

  private boolean mayBeMember(DivergedSource node) {
    return members.isEmpty()
        || node.address().isEmpty()
        || node.fingerprint().equals(members.get(node.address()));
  }
}
