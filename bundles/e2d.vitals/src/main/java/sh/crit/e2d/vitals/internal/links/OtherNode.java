package sh.crit.e2d.vitals.internal.links;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Port;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.transport.MemberUrl;

/**
 * Another node whose ports are probed.
 *
 * <p>An unreachable member is probed for an hour. Nodes that were never reachable are probed only
 * while this node waits for the cluster. Their addresses come from discovery and from the member
 * list in this node's etcd data.
 *
 * @param name the node's name; empty if only its address is known
 * @param ports the ports on which the node should be listening
 * @param info the node's last gossip message; empty if it was never reachable
 * @param present whether the node was reachable in the last few seconds
 */
record OtherNode(String name, Map<Port, HostPort> ports, Optional<NodeInfo> info, boolean present) {
  private static final Duration PRESENT = Duration.ofSeconds(5);

  /** A node that is not an etcd member counts as gone once it has been unreachable this long. */
  private static final Duration GONE = Duration.ofMinutes(1);

  /**
   * The maximum number of never-seen nodes to probe, so that a discovery filter that is too wide
   * cannot make a node probe a whole network.
   */
  private static final int MAX_UNSEEN = 16;

  /** Returns the nodes that gossip has seen, except those that are gone or were replaced. */
  static List<OtherNode> reachable(Gossip gossip) {
    long now = System.nanoTime();
    List<Member> members = members(gossip);
    List<PeerSighting> newestFirst = new ArrayList<>(gossip.sightings());
    newestFirst.sort(Comparator.comparingLong(each -> now - each.lastSeenNanos()));
    Map<String, OtherNode> byUrl = new TreeMap<>();
    for (PeerSighting each : newestFirst) {
      NodeInfo info = each.info();
      long silence = now - each.lastSeenNanos();
      if (silence < GONE.toNanos()
          || members.stream().anyMatch(member -> member.isAt(info.peerUrl()))) {
        byUrl.putIfAbsent(info.peerUrl(), of(info, silence < PRESENT.toNanos()));
      }
    }
    return List.copyOf(byUrl.values());
  }

  /**
   * Returns the nodes that gossip has seen, plus never-seen nodes from the local member list and
   * from discovery.
   */
  static List<OtherNode> all(Gossip gossip) {
    List<OtherNode> reachable = reachable(gossip);
    List<NodeInfo> known =
        Stream.concat(
                gossip.published().stream(),
                reachable.stream().flatMap(node -> node.info().stream()))
            .toList();
    Stream<OtherNode> listed =
        members(gossip).stream()
            .filter(member -> known.stream().noneMatch(info -> member.isAt(info.peerUrl())))
            .map(
                member -> unseen(member.name(), etcdPorts(member.peerUrls(), member.clientUrls())));
    Stream<OtherNode> discovered =
        gossip.currentSeeds().stream()
            .filter(seed -> known.stream().noneMatch(info -> info.gossip().equals(seed)))
            .map(seed -> unseen("", Map.of(Port.GOSSIP, seed)));
    return Stream.concat(reachable.stream(), Stream.concat(listed, discovered).limit(MAX_UNSEEN))
        .toList();
  }

  private static List<Member> members(Gossip gossip) {
    return gossip
        .published()
        .map(NodeInfo::data)
        .map(data ->
            data.members().stream().filter(member -> member.id() != data.memberId()).toList())
        .orElse(List.of());
  }

  private static OtherNode unseen(String name, Map<Port, HostPort> ports) {
    return new OtherNode(name, ports, Optional.empty(), false);
  }

  private static OtherNode of(NodeInfo info, boolean present) {
    Map<Port, HostPort> ports = new EnumMap<>(Map.of(Port.GOSSIP, info.gossip()));
    if (info.etcdRunning()) {
      ports.putAll(etcdPorts(List.of(info.peerUrl()), List.of(info.clientUrl())));
    }
    return new OtherNode(info.name(), ports, Optional.of(info), present);
  }

  private static Map<Port, HostPort> etcdPorts(List<String> peerUrls, List<String> clientUrls) {
    Map<Port, HostPort> ports = new EnumMap<>(Port.class);
    address(peerUrls).ifPresent(address -> ports.put(Port.PEER, address));
    address(clientUrls).ifPresent(address -> ports.put(Port.CLIENT, address));
    return ports;
  }

  private static Optional<HostPort> address(List<String> urls) {
    return urls.isEmpty()
        ? Optional.empty()
        : MemberUrl.parse(urls.get(0)).map(url -> new HostPort(url.host(), url.port()));
  }

  /** Whether the node's etcd may refuse connections because it is starting or stopping. */
  boolean mayRefuse() {
    Measurements.Progress progress =
        info.map(OtherNode::progress).orElse(Measurements.Progress.NONE);
    boolean starts = progress.pid() != 0 && !progress.served() && !progress.answersPeers();
    return present && (starts || info.orElseThrow().status() == NodeStatus.STOPPING);
  }

  /**
   * Whether newer gossip shows that the node is reachable again, or that it or its etcd has
   * restarted or stopped. Earlier probe failures are then obsolete.
   */
  boolean isOutdatedBy(PeerSighting sighting) {
    NodeInfo now = sighting.info();
    if (info.isEmpty() || !info.get().gossip().equals(now.gossip())) {
      return false;
    }
    NodeInfo then = info.get();
    return (!present && System.nanoTime() - sighting.lastSeenNanos() < PRESENT.toNanos())
        || !then.instance().equals(now.instance())
        || then.etcdRunning() != now.etcdRunning()
        || progress(then).pid() != progress(now).pid();
  }

  private static Measurements.Progress progress(NodeInfo info) {
    return info.vitals().map(Measurements::progress).orElse(Measurements.Progress.NONE);
  }
}
