package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Map;
import sh.crit.e2d.ownership.history.DivergedSource;

/**
 * Describes the cluster that reads a backup store. Several clusters can have the same ID, so a
 * listing uses this to determine which backups really belong to the reading cluster.
 *
 * @param clusterId the cluster's ID; 0 if it is not known
 * @param members the fingerprints that identify the members' machines, by address; empty if they
 *     are not known
 * @param diverged whether all of the cluster's own backups have diverged from the store's main
 *     history
 * @param ownsStore whether the cluster owns the store; if not, it may delete only its own diverged
 *     backups
 */
public record Viewpoint(
    long clusterId, Map<String, String> members, boolean diverged, boolean ownsStore) {
  /** The viewpoint of a reader that belongs to no cluster. */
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

  /**
   * Whether a backup is a diverged backup of another cluster, and so protects none of this
   * cluster's data.
   */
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
