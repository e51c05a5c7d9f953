package sh.crit.e2d.brain.internal.context;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * The availability zones of the nodes. Nodes whose zone is not known count as one unnamed zone.
 *
 * <p>Zones only decide which node joins when the cluster lacks a voter. A healthy voter is never
 * moved, because that would lower the redundancy without the operator's consent.
 */
public final class Zones {
  private final RuleContext context;
  private final Map<String, String> byPeerUrl = new TreeMap<>();

  public Zones(RuleContext context) {
    this.context = context;
    context.seen().peers().sightings().stream()
        .sorted(Comparator.comparingLong(PeerSighting::lastSeenNanos))
        .map(PeerSighting::info)
        .forEach(p ->
            byPeerUrl.put(
                p.peerUrl(),
                announced(p)
                    .or(() -> context.platform().at(p.gossip()).map(CloudMachine::zone))
                    .orElse("")));
    byPeerUrl.put(context.self().peerUrl(), context.platform().zone(context.spec()));
    byPeerUrl.values().removeIf(String::isEmpty);
  }

  /** The zone that a node announces for itself. */
  public static Optional<String> announced(NodeInfo node) {
    return node.machine().map(MachineInfo::zone).filter(zone -> !zone.isEmpty());
  }

  /** The known zones by peer URL. */
  public Map<String, String> known() {
    return Collections.unmodifiableMap(byPeerUrl);
  }

  public String at(String peerUrl) {
    return byPeerUrl.getOrDefault(peerUrl, "");
  }

  public String of(Member member) {
    return byPeerUrl.keySet().stream().filter(member::isAt).map(this::at).findFirst().orElse("");
  }

  /** How many voters are in a zone, not counting those that are leaving. */
  public long voters(ClusterReading cluster, String zone) {
    return cluster.members().stream()
        .filter(m -> !m.learner() && of(m).equals(zone) && !Tenures.isLeaving(context, m))
        .count();
  }

  /**
   * Returns a warning if the cluster has all its voters and would lose its quorum with one zone,
   * although nodes run in other zones.
   */
  public Optional<String> crowded(ClusterReading cluster) {
    List<String> zones =
        Stream.concat(
                Stream.of(context.self().peerUrl()),
                context.clusterPeers().stream().map(NodeInfo::peerUrl))
            .map(this::at)
            .filter(zone -> !zone.isEmpty())
            .distinct()
            .toList();
    if (zones.size() < 2 || context.size() == 1 || cluster.voters() < context.size()) {
      return Optional.empty();
    }
    String remedy =
        zones.size() > 2
            ? "with a spare in another zone, run e2d leave on one of those voters"
            : "start a node in a third zone, and then run e2d leave on one of those voters";
    return zones.stream()
        .filter(zone -> voters(cluster, zone) >= ClusterSpec.quorum(cluster.voters()))
        .findFirst()
        .map(zone ->
            "zone "
                + zone
                + " has "
                + voters(cluster, zone)
                + " of the "
                + cluster.voters()
                + " voters, so the cluster loses its quorum if that zone fails; "
                + remedy);
  }
}
