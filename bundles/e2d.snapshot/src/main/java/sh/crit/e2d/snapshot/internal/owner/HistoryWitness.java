package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.owner.Claimant;
import sh.crit.e2d.internal.owner.Party;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Evidence;

/**
 * Gathers the evidence from which HistoryRule decides whether a cluster continues the stored
 * history. Nodes and companions have different sources.
 */
public interface HistoryWitness {
  /**
   * Compares the cluster with the store. One thread at a time.
   *
   * @param reported whether another class has just found a rollback
   */
  Set<Evidence> examine(Listing listing, Party cluster, boolean reported) throws E2dException;

  /** Saves the decision, and returns the cluster as it must appear in the owner's record. */
  Party remember(Listing listing, Party cluster, HistoryRelation decided) throws E2dException;

  /**
   * Whether a diverged backup in the listing was made by this cluster after a rollback. Any thread.
   */
  boolean hasOwnRollback(Listing listing, Party cluster) throws E2dException;

  /** Forgets a rollback that may only be damage in one member. */
  void forgetRollback();

  /**
   * Whether this node has recorded that its cluster is a clone. A companion cannot detect clones.
   */
  boolean isClone();

  /**
   * Adds to the claimant where its cluster was restored from. Used for a cluster that did not make
   * the history's last backup.
   */
  Claimant withOrigin(Catalog catalog, Listing listing, Claimant me, StoreOwner.Marker marker)
      throws E2dException;

  /** Whether a recovery or a restore has raised the revision between two states. */
  boolean hasJumped(Origin last, Origin now);

  /**
   * Returns this cluster's ID if the history belongs to another cluster. May be called from any
   * process.
   */
  Optional<String> stranger(Listing listing, Optional<Origin> running) throws E2dException;

  /** Whether a command cannot determine which cluster it runs for. */
  boolean isUnidentified();

  /** The command with which an operator returns to a state. */
  String restoreCommand(String state);
}
