package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule.Evidence;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;

/**
 * Gathers the evidence from which HistoryRule decides whether a cluster continues the history,
 * which is the sequence of backups that restores use. Nodes and companions have different
 * implementations.
 */
public interface HistoryInspector {
  /**
   * Compares the cluster with the backups in the store. Must not be called concurrently.
   *
   * @param reported whether another class has just found a rollback
   */
  Set<Evidence> examine(Listing listing, ClusterInstance cluster, boolean reported)
      throws E2dException;

  /**
   * Saves the decided relation, and returns the cluster's identity for the store's owner record.
   */
  ClusterInstance remember(Listing listing, ClusterInstance cluster, HistoryRelation decided)
      throws E2dException;

  /**
   * Whether this cluster made one of the listed diverged backups (those outside the history) after
   * a rollback. May be called from any thread.
   */
  boolean hasOwnRollback(Listing listing, ClusterInstance cluster) throws E2dException;

  /** Forgets a saved rollback, because it may only have been damaged data in one member. */
  void forgetRollback();

  /**
   * Whether this node has recorded that its cluster is a clone. A companion cannot detect clones.
   */
  boolean isClone();

  /**
   * Returns the participant with information on whether its cluster was restored, and from where.
   * Used for a cluster that did not make the history's last backup.
   */
  Participant withOrigin(Catalog catalog, Listing listing, Participant me, StoreOwner.Marker marker)
      throws E2dException;

  /** Whether a recovery or a restore has raised the revision between two states. */
  boolean hasJumped(Origin last, Origin now);

  /**
   * Returns this cluster's ID if the history belongs to another cluster. May be called from any
   * process.
   */
  Optional<String> otherCluster(Listing listing, Optional<Origin> running) throws E2dException;

  /** Whether a command cannot determine which cluster its configuration is for. */
  boolean isUnidentified();

  /** Returns the command line with which an operator can return to the given backed-up state. */
  String restoreCommand(String state);
}
