package sh.crit.e2d.ownership.history;

/** How this node's cluster relates to the history of backups that restores use from its store. */
public sealed interface HistoryRelation {
  /** The cluster may add to the history, or begin one in an empty store. */
  record Continues() implements HistoryRelation {}

  /**
   * The cluster has the ID of the cluster that owns the store, but does not continue its history.
   */
  record Diverged(Reason reason) implements HistoryRelation {}

  /** The history belongs to another cluster, or to this cluster before a recovery. */
  record AnotherCluster() implements HistoryRelation {}

  /** The relation is not known yet, so the node leaves the history unchanged. */
  record Unknown() implements HistoryRelation {}

  /** Why a cluster has diverged. */
  enum Reason {
    /** The other one of the cluster's two stores has a successor. */
    REPLACED,
    /**
     * The cluster runs on a clone of the owner's disks, and the owner has said that it is alive.
     */
    CLONE,
    /** The cluster lacks writes that the store has. */
    ROLLED_BACK,
    /** A recovery has continued the cluster with other members, leaving these members out. */
    SUPERSEDED
  }

  /** Whether the cluster has diverged for this reason. */
  default boolean is(Reason reason) {
    return equals(new Diverged(reason));
  }
}
