package sh.crit.e2d.ownership.node;

import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.OwnerInfo.State;

/**
 * What the other members of a node's cluster gossip about the ownership of the store.
 *
 * @param votes whether this node is one of the voters
 * @param others the states of the other voters that are reachable
 * @param anyClone whether another member knows that the cluster is a clone
 */
public record MemberStates(
    boolean quorum, int voters, boolean votes, List<State> others, boolean anyClone) {

  /** Whether a majority of the voters is in one of these states. This node's is {@code own}. */
  boolean isMajority(State own, State... states) {
    Stream<State> all = Stream.concat(others.stream(), votes ? Stream.of(own) : Stream.empty());
    return all.filter(List.of(states)::contains).count() > voters / 2;
  }
}
