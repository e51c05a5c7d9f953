package sh.crit.e2d.brain.internal.context;

import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Checks whether a member that is listed at this node's address runs on another node. That happens
 * when the other node's address was changed: its member is a healthy voter that the cluster still
 * lists at the previous address. Removing that member may cost the cluster its quorum.
 */
public final class MemberElsewhere {
  private MemberElsewhere() {}

  /**
   * Returns what to wait for before the member may be removed; empty if there is no sign that the
   * member runs elsewhere.
   */
  public static Optional<Awaited> reasonToWait(
      RuleContext context, ClusterReading cluster, Member listed) {
    return holding(context, cluster, listed)
        .or(() -> answering(cluster, listed))
        .or(() -> nodeWithSameName(context, listed));
  }

  /**
   * Looks for another node that holds the member's data. Unreachable nodes are included, because
   * they may still be running.
   */
  private static Optional<Awaited> holding(
      RuleContext context, ClusterReading cluster, Member listed) {
    Stream<Awaited> present =
        DuplicateMembers.holders(context.present(), cluster.clusterId(), listed.id())
            .filter(p -> !DuplicateMembers.isHere(context, p))
            .map(p -> WaitingState.MEMBER_ELSEWHERE.of(label(p) + " holds that member's data"));
    Stream<Awaited> unreachable =
        DuplicateMembers.holders(context.unreachable(), cluster.clusterId(), listed.id())
            .filter(p -> !DuplicateMembers.isHere(context, p))
            .map(p ->
                WaitingState.MEMBER_ELSEWHERE.of(
                    label(p) + " held that member's data when it was last reachable"));
    return Stream.concat(present, unreachable).findFirst();
  }

  /**
   * Checks whether an etcd answers as this member. Such an etcd must be on another node, because no
   * etcd runs on this one.
   */
  private static Optional<Awaited> answering(ClusterReading cluster, Member listed) {
    return Optional.of(cluster.endpoint())
        .filter(listed.clientUrls()::contains)
        .map(url ->
            WaitingState.SHARED_ADDRESS.of(
                "the etcd that answers for this member at "
                    + url
                    + " to stop, or another address for this node"));
  }

  /**
   * Looks for a node that has the member's name and has not reported its data yet, because it may
   * hold the member's data.
   */
  private static Optional<Awaited> nodeWithSameName(RuleContext context, Member listed) {
    return context.present().stream()
        .filter(p -> !listed.name().isEmpty() && p.name().equals(listed.name()))
        .filter(p -> !DuplicateMembers.isHere(context, p))
        .filter(p -> p.data().state() == DataDescriptor.State.UNKNOWN)
        .findFirst()
        .map(p ->
            WaitingState.OTHER_NODE.of(
                label(p) + ", which has that member's name, to report its data"));
  }

  private static String label(NodeInfo peer) {
    return "node " + peer.name() + " at " + peer.gossip();
  }
}
