package sh.crit.e2d.brain.internal.context;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Detects that two nodes hold the data of the same member, because a directory was copied or a
 * machine was cloned (situation 19 in the manual). The node that ran last has acknowledged writes
 * that the other does not have, and both would vote as the same member. The address in the member
 * list does not show which node is right.
 */
public final class DuplicateMembers {
  private DuplicateMembers() {}

  /** Refuses to start etcd while another node holds the data of the same member. */
  public static Optional<Decision> refuse(RuleContext context) {
    List<String> lines = lines(context);
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, Situation.CONTRADICTION)
                .refuse(
                    "two nodes hold the data of member " + HexId.format(context.data().memberId()),
                    lines));
  }

  /**
   * Returns one message, including the remedy, for each other node that holds the data of this
   * node's member. An unreachable node is included only if its data is newer, because the local
   * data then lacks writes that the member has acknowledged.
   */
  public static List<String> lines(RuleContext context) {
    DataDescriptor own = context.data();
    if (!own.isIntact()) {
      return List.of();
    }
    Stream<String> present =
        holders(context.present(), own.clusterId(), own.memberId())
            .filter(p -> !isHere(context, p))
            .map(p -> line(context, p, ""));
    Stream<String> unreachable =
        holders(context.unreachable(), own.clusterId(), own.memberId())
            .filter(p -> !isHere(context, p) && isFurther(p.data(), own))
            .map(p -> line(context, p, ", unreachable now, which last reported more recent data,"));
    return Stream.concat(present, unreachable).toList();
  }

  /**
   * Whether the other data has a higher Raft index than the local data. The index that a running
   * etcd reports can be compared too, because a member's index never decreases.
   */
  private static boolean isFurther(DataDescriptor other, DataDescriptor own) {
    return other.index() > own.index();
  }

  /**
   * Returns the reachable nodes that hold the given member's data, as "n3 at host:port", if there
   * are at least two. Two e2d processes with the same peer URL count as one node.
   */
  public static List<String> claimants(RuleContext context, long clusterId, long memberId) {
    List<NodeInfo> holders = holders(context.present(), clusterId, memberId).toList();
    return holders.stream().map(NodeInfo::peerUrl).distinct().count() < 2
        ? List.of()
        : holders.stream().map(p -> p.name() + " at " + p.gossip()).toList();
  }

  /** Returns the given nodes that report the member's data as their own. */
  public static Stream<NodeInfo> holders(List<NodeInfo> nodes, long clusterId, long memberId) {
    return nodes.stream().filter(p -> p.data().isOf(clusterId, memberId));
  }

  /** Whether the peer has this node's peer URL, and so is an earlier run of this node's e2d. */
  static boolean isHere(RuleContext context, NodeInfo peer) {
    return peer.peerUrl().equals(context.self().peerUrl());
  }

  private static String line(RuleContext context, NodeInfo other, String how) {
    return "node "
        + other.name()
        + " at "
        + other.gossip()
        + how
        + " and this node "
        + context.self().name()
        + " at "
        + context.self().gossip()
        + " both hold the data of member "
        + HexId.format(context.data().memberId())
        + " of cluster "
        + HexId.format(context.data().clusterId())
        + "; decide which one is right, stop the other and move its data directory away";
  }
}
