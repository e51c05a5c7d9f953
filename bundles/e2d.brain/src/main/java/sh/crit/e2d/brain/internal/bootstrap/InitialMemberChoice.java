package sh.crit.e2d.brain.internal.bootstrap;

import java.util.Comparator;
import java.util.List;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Zones;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Chooses the initial members, spread over as many zones as possible. Peer URLs break ties.
 *
 * <p>Different nodes may propose different lists. To prevent a split brain, any two lists must
 * share a node (see {@link LeftOutNodes}). That always holds if there are too few nodes for two
 * clusters. Otherwise, zones are used only if every node has announced one, and a node that knows
 * its zone lets only the node with the lowest peer URL propose.
 */
final class InitialMemberChoice {
  private InitialMemberChoice() {}

  /**
   * @param all the nodes that take part, sorted by peer URL; this node is the first
   */
  static List<Ballot.InitialMember> of(RuleContext context, List<Ballot.InitialMember> all) {
    Zones zones = new Zones(context);
    boolean allTell =
        hasZone(context)
            && context.clusterPeers().stream().allMatch(p -> Zones.announced(p).isPresent());
    if (zones.known().isEmpty() || (couldBootstrapTwo(context) && !allTell)) {
      return all.subList(0, context.size());
    }
    // Keep the list that this node has voted for if possible, because it may vote only for lists
    // that include a majority of that one.
    return context
        .state()
        .bootstrap()
        .current()
        .map(Ballot::founders)
        .filter(list ->
            list.size() == context.size() && all.containsAll(list) && list.contains(all.get(0)))
        .orElseGet(() -> spread(zones, all, context.size()));
  }

  private static List<Ballot.InitialMember> spread(
      Zones zones, List<Ballot.InitialMember> all, int size) {
    Comparator<Ballot.InitialMember> byRankInZone =
        Comparator.comparingLong(f ->
            all.subList(0, all.indexOf(f)).stream()
                .filter(other -> zones.at(other.peerUrl()).equals(zones.at(f.peerUrl())))
                .count());
    return all.stream().sorted(byRankInZone).limit(size).sorted(LeftOutNodes.ORDER).toList();
  }

  /**
   * Whether the bootstrap is blocked because the only node that may propose the initial members,
   * the one with the lowest peer URL, does not take part.
   *
   * @param able the peers that could bootstrap a cluster
   * @param aside those among them that do not take part
   */
  static boolean lacksProposer(RuleContext context, List<NodeInfo> able, List<NodeInfo> aside) {
    return couldBootstrapTwo(context)
        && hasZone(context)
        && aside.contains(able.get(0))
        && able.get(0).peerUrl().compareTo(context.self().peerUrl()) < 0;
  }

  private static boolean couldBootstrapTwo(RuleContext context) {
    return context.size() > 1 && context.clusterPeers().size() + 1 >= 2 * context.size();
  }

  private static boolean hasZone(RuleContext context) {
    return !context.platform().zone(context.spec()).isEmpty();
  }
}
