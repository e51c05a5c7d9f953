package sh.crit.e2d.brain.internal.bootstrap;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Handles nodes without data that take no part in a bootstrap: nodes that a cluster removed, which
 * may only join; nodes that are paused or were asked to leave; and nodes whose machines are being
 * terminated or are not listed by discovery. Such nodes neither propose a bootstrap nor vote for
 * one, so the others must not wait for them.
 *
 * <p>Nodes learn through gossip which nodes take part, so two nodes may choose different initial
 * members for a while. Each node sorts all nodes by peer URL and chooses the first participants,
 * and it must skip fewer nodes than the cluster size. So any two lists of initial members have a
 * node in common: otherwise the list that ends with the higher URL would have skipped the whole
 * other list. The voting needs such a common node to prevent a split brain.
 */
public final class LeftOutNodes {
  /**
   * The first nodes in this order become the initial members, and the very first one proposes the
   * bootstrap.
   */
  static final Comparator<Ballot.InitialMember> ORDER =
      Comparator.comparing(Ballot.InitialMember::peerUrl).thenComparing(Ballot.InitialMember::name);

  private LeftOutNodes() {}

  /** Whether the peer takes part in a bootstrap. A peer that reports no state is assumed to. */
  static boolean takesPart(RuleContext context, NodeInfo peer) {
    return !isRemoved(context, peer.letGoBy())
        && !Tenures.of(peer).ends()
        && Tenures.of(peer) != MachineInfo.Tenure.UNLISTED
        && peer.stance().filter(s -> s != Stance.ACTIVE).isEmpty();
  }

  /**
   * Whether a node that was removed by the given cluster (0 for none) must not bootstrap another
   * cluster.
   */
  public static boolean isRemoved(RuleContext context, long cluster) {
    return cluster != 0 && !InPlaceRestore.isOver(context, cluster);
  }

  /**
   * Returns what must happen before this node and the eligible peers can bootstrap a cluster; empty
   * if they can begin.
   */
  public static List<Awaited> missing(RuleContext context, Predicate<NodeInfo> canBootstrap) {
    List<NodeInfo> able = context.clusterPeers().stream().filter(canBootstrap).toList();
    List<NodeInfo> aside = able.stream().filter(p -> !takesPart(context, p)).toList();
    int ready = able.size() - aside.size() + 1;
    List<Awaited> missing = new ArrayList<>();
    if (ready < context.size()) {
      missing.add(WaitingState.MORE_NODES.of(HumanText.count(context.size() - ready, "more node")));
    } else if (InitialMemberChoice.lacksProposer(context, able, aside)) {
      missing.add(
          WaitingState.OTHER_NODE.of(
              "the node with the lowest peer URL to participate, or"
                  + " to be stopped and removed from discovery"));
    } else if (skipped(context, able, aside) < context.size()) {
      return able.stream()
          .filter(p -> Tenures.of(p) == MachineInfo.Tenure.UNKNOWN)
          .map(p -> WaitingState.OTHER_NODE.of(p.name() + " to learn its zone from discovery"))
          .toList();
    } else {
      missing.add(
          WaitingState.OTHER_NODE.of(
              "fewer than "
                  + HumanText.count(context.size(), "node")
                  + " with lower peer URLs that are not participating, because they could bootstrap another"
                  + " cluster: stop those that are not needed, and remove them from discovery"));
    }
    aside.forEach(p -> missing.add(WaitingState.OTHER_NODE.of(p.name() + describe(context, p))));
    return List.copyOf(missing);
  }

  /** The number of nodes that take no part and sort before the last initial member. */
  private static long skipped(RuleContext context, List<NodeInfo> able, List<NodeInfo> aside) {
    Ballot.InitialMember last =
        Stream.concat(
                Stream.of(context.self().initialMember()),
                able.stream().filter(p -> !aside.contains(p)).map(LeftOutNodes::asInitialMember))
            .sorted(ORDER)
            .skip(context.size() - 1L)
            .findFirst()
            .orElseThrow();
    return aside.stream().filter(p -> ORDER.compare(asInitialMember(p), last) < 0).count();
  }

  private static Ballot.InitialMember asInitialMember(NodeInfo peer) {
    return new Ballot.InitialMember(peer.name(), peer.peerUrl());
  }

  private static String describe(RuleContext context, NodeInfo peer) {
    if (isRemoved(context, peer.letGoBy())) {
      return ", which is not participating: cluster "
          + HexId.format(peer.letGoBy())
          + " removed it (if that cluster is permanently lost: e2d bootstrap --new there"
          + (peer.stance().filter(s -> s != Stance.ACTIVE).isPresent() ? ", and e2d resume)" : ")");
    }
    if (peer.stance().orElse(Stance.ACTIVE) == Stance.ACTIVE) {
      return ", which is not participating: its machine is being taken"
          + " out of service, or discovery does not list it";
    }
    return peer.stance().filter(s -> s == Stance.LEFT).isPresent()
        ? ", which is not participating: it was asked to leave (e2d resume there)"
        : ", which is not participating: it is paused (e2d resume there)";
  }
}
