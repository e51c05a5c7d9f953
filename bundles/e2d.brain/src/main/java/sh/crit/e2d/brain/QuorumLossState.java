package sh.crit.e2d.brain;

import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.internal.cluster.RecoveryBallot;

/**
 * What this node knows about the permanent loss of its cluster's majority.
 *
 * @param sinceNanos since when this node has seen the loss without interruption; empty while no
 *     loss is certain
 * @param promise the recovery that this node last agreed to, which it announces to its peers
 * @param binding whether the promise must be saved before it is announced. This is necessary if the
 *     members whose data the recovery discards could form a majority
 */
public record QuorumLossState(
    OptionalLong sinceNanos, Optional<RecoveryBallot> promise, boolean binding) {
  /** Nothing is lost. */
  public static final QuorumLossState NONE =
      new QuorumLossState(OptionalLong.empty(), Optional.empty(), false);

  /**
   * Returns the name of the node to recover from, if this node must still save that name before it
   * announces its promise.
   */
  public Optional<String> unsaved(NodeState state) {
    return promise
        .map(RecoveryBallot::candidate)
        .filter(n -> binding && !n.equals(state.promisedTo()));
  }
}
