package sh.crit.e2d.ownership.node;

import java.util.Optional;

/** What a node has concluded about its cluster. {@link NodeOwnership#next} has the transitions. */
public sealed interface OwnerState {

  /** The node knows of no successor. */
  record Current() implements OwnerState {}

  /** Another cluster took the store while this one served, so this one may also restart. */
  record ServedThrough() implements OwnerState {}

  /** The cluster started after it was replaced. It serves until a majority has found that. */
  record Outdated() implements OwnerState {}

  /**
   * A successor has replaced the cluster, so etcd does not start without a running quorum.
   *
   * @param successor the successor's description, for messages
   * @param outdated whether the node was {@link Outdated} before it lost its quorum
   */
  record Replaced(String successor, boolean outdated) implements OwnerState {}

  /** A majority has found the cluster outdated, so etcd stops even if it has a quorum. */
  record Stopped(String successor) implements OwnerState {}

  /** {@code e2d takeover} overrides the store's answers until the cluster has a quorum. */
  record TakenOver() implements OwnerState {}

  /** The node has no data, and has seen the machines of this cluster, so it may replace them. */
  record Neighbour(String cluster) implements OwnerState {}

  /**
   * The node has no data, and knows this cluster only by its answer, so its silence is no proof.
   */
  record Outsider(String cluster) implements OwnerState {}

  /** Returns the description of the cluster that has replaced this one. */
  default Optional<String> replacedBy() {
    return switch (this) {
      case Replaced replaced -> Optional.of(replaced.successor());
      case Stopped stopped -> Optional.of(stopped.successor());
      default -> Optional.empty();
    };
  }

  /** Returns the state that the node has after a restart. */
  default OwnerState saved() {
    return switch (this) {
      case Outdated _, TakenOver _ -> new Current();
      case Replaced replaced -> new Replaced(replaced.successor(), false);
      default -> this;
    };
  }
}
