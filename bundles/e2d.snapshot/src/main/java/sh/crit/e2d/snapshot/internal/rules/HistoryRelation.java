package sh.crit.e2d.snapshot.internal.rules;

/** How this node's cluster is related to the history that restores use. */
public sealed interface HistoryRelation {
  /** The cluster may add to the history, or begin one in an empty store. */
  record Continues() implements HistoryRelation {}

  /** The cluster has the same ID as the store's owner, but does not continue its history. */
  record Diverged(Reason reason) implements HistoryRelation {}

  /** The history is that of another cluster, or of this one before a recovery. */
  record AnotherCluster() implements HistoryRelation {}

  /** The relation is not known yet, so the node leaves the history unchanged. */
  record Unknown() implements HistoryRelation {}

  /** Why a cluster has diverged. */
  enum Reason {
    /** The cluster runs on a copy of the owner's disks, and the owner has answered. */
    CLONE,
    /** The cluster lacks writes that are stored. */
    ROLLED_BACK,
    /** Other members have recovered the cluster without this cluster's members. */
    SUPERSEDED
  }

  /** Whether the cluster has diverged for this reason. */
  default boolean is(Reason reason) {
    return equals(new Diverged(reason));
  }
}
