package sh.crit.e2d.snapshot.internal.rules;

/** How this node's cluster is related to the history that restores use. */
public sealed interface HistoryRelation {
  /** The cluster may add to the history, or begin one in an empty store. */
  record Continues() implements HistoryRelation {}

  /** The cluster has the ID of an owner, but does not continue this timeline. */
  record Diverged(long timeline, Reason reason) implements HistoryRelation {}

  /** The history is that of another cluster, or of this one before a recovery. */
  record AnotherCluster() implements HistoryRelation {}

  /** The node cannot tell yet. */
  record Unknown() implements HistoryRelation {}

  /** Why a cluster has diverged. */
  enum Reason {
    /** The cluster lacks writes that are stored. */
    ROLLED_BACK,
    /** Other members have recovered the cluster without these. */
    SUPERSEDED
  }

  /** Returns the timeline from which the cluster has diverged; 0 for none. */
  default long divergedFrom() {
    return this instanceof Diverged diverged ? diverged.timeline() : 0;
  }
}
