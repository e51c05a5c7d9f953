package sh.crit.e2d.ownership.node;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.ownership.Ownership;

/** An event that may change what a node knows about the ownership of its store. */
public sealed interface NodeEvent {
  /** The node has read its configuration and its data. See {@link NodeOwnership} for the values. */
  record Inspected(String store, long cluster, HomeMachine here) implements NodeEvent {}

  /** A node without data has found a running cluster, which it joins or waits beside. */
  record ClusterFound(long cluster, boolean joins) implements NodeEvent {}

  /** The store has answered. {@code owned} is whether its previous answer was OWNER. */
  record Answered(Ownership ownership, boolean owned) implements NodeEvent {}

  /** etcd is started without a running quorum, after the store's answer or without one. */
  record Started(long millis, Optional<Ownership> ownership, boolean directory)
      implements NodeEvent {}

  /** The launcher has started etcd, and etcd has not had a quorum since. */
  record StartedEarly() implements NodeEvent {}

  /** The time of etcd's start is corrected, for example after the wall clock was set. */
  record Redated(long millis) implements NodeEvent {}

  /** The node has read the members' gossip. {@code ownership} is the store's current answer. */
  record Gossiped(MemberStates members, Optional<Ownership> ownership) implements NodeEvent {}

  /** The cluster has a quorum, and nodes of the clusters in {@code beside} are reachable. */
  record Served(HomeMachine here, Set<Long> beside, Ownership ownership) implements NodeEvent {}

  /** The operator has run {@code e2d takeover} on this node or on another member. */
  record Ordered() implements NodeEvent {}
}
