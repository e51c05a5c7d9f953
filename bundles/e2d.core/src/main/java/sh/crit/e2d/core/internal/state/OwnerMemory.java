package sh.crit.e2d.core.internal.state;

import sh.crit.e2d.ownership.node.NodeOwnership;

/**
 * Saves locally what a node knows about the cluster that owns its backup store. The node needs this
 * information before it can read the store. Calls block.
 */
public interface OwnerMemory {
  NodeOwnership load();

  /**
   * Whether e2d's launcher has started etcd early, without a running quorum, and etcd has not had a
   * quorum since.
   */
  boolean isStartedFirst();

  /**
   * Saves the knowledge. A failure is only logged, because the node can read the store again.
   *
   * @param startedFirst whether {@link #isStartedFirst} is still true
   */
  void save(NodeOwnership known, boolean startedFirst);
}
