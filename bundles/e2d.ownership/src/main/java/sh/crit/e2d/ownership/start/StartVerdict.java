package sh.crit.e2d.ownership.start;

import sh.crit.e2d.ownership.Ownership;

/**
 * What the ownership of the backup store means for a node that would start or restore a cluster.
 */
public enum StartVerdict {
  /** Ownership does not hold the node up. */
  PROCEED,
  /** The node waits for the store, or for the owner's answer. */
  AWAIT_OWNER,
  /** The store is free, and the node waits until the record names its cluster. */
  CLAIM,
  /** Another cluster owns the store, so the node waits for the operator. */
  REFUSE,
  /** The cluster had been replaced before it started, so the node stops etcd. */
  STOP,
  /** The node probes the discovered addresses for a successor, which may use another store. */
  SEARCH,
  /**
   * The node has found a successor through discovery, and stops the etcd that was started early.
   */
  SUCCESSOR_FOUND;

  /** Returns the verdict that follows from the store's answer. */
  public static StartVerdict of(Ownership ownership) {
    return switch (ownership.verdict()) {
      case VACANT, OWNER, APART -> PROCEED;
      case ASKING -> AWAIT_OWNER;
      case FREE -> CLAIM;
      case TAKEN -> ownership.finding() == Ownership.Finding.OUTDATED ? STOP : REFUSE;
    };
  }
}
