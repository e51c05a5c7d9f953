package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.node.NodeStatusView;

/** The known nodes: the members of the cluster, and all other recently reachable nodes. */
final class KnownNodes {
  /**
   * A peer counts as unreachable, and possibly gone permanently, after this long without a message.
   * Peers gossip every second.
   */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(30);

  private final NodeStatusView status;
  private final List<PeerSighting> sightings;
  private final long now;

  /**
   * A known node.
   *
   * @param name the node's name; for a member that has never started, its peer URL
   * @param self whether it is this node
   * @param member whether it is in the cluster's member list
   * @param peer its last gossip message; empty if none was received, and for this node
   * @param silent how long it has been unreachable; zero if it was recently reachable
   */
  record Node(
      String name, boolean self, boolean member, Optional<NodeInfo> peer, Duration silent) {}

  /**
   * @param status this node's status
   * @param clock the clock that gossip uses for the time a node was last seen, in nanoseconds
   */
  KnownNodes(NodeStatusView status, List<PeerSighting> sightings, LongSupplier clock) {
    this.status = status;
    this.sightings = sightings;
    this.now = clock.getAsLong();
  }

  /** Returns all members: this node first, except that the leader always comes last. */
  List<Node> members() {
    boolean listed = status.members().stream().anyMatch(this::isSelf);
    Node self = new Node(status.node(), true, listed, Optional.empty(), Duration.ZERO);
    return Stream.concat(Stream.of(self), others().stream())
        .filter(Node::member)
        .sorted(Comparator.comparing(node -> node.name().equals(status.leader())))
        .toList();
  }

  /** The other nodes, sorted by name. */
  List<Node> others() {
    List<PeerSighting> peers = sightings.stream().filter(this::isRelevant).toList();
    Stream<Node> unseen =
        status.members().stream()
            .filter(member -> !isSelf(member))
            .filter(member -> peers.stream().noneMatch(peer -> isOf(member, peer.info())))
            .map(KnownNodes::unseen);
    return Stream.concat(peers.stream().map(this::reachable), unseen)
        .sorted(Comparator.comparing(Node::name))
        .toList();
  }

  /**
   * Finds a node by name.
   *
   * @return the node; empty if it is this node
   * @throws E2dException NOT_FOUND if no node has that name, PRECONDITION_FAILED if several do
   */
  Optional<Node> find(String name) throws E2dException {
    List<Node> others = others();
    List<Node> found = others.stream().filter(node -> node.name().equals(name)).toList();
    boolean self = name.equals(status.node());
    if (found.size() + (self ? 1 : 0) > 1) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "nodes.find",
          name,
          "more than one node has the name " + name + "; run the command on the node itself");
    }
    if (found.isEmpty() && !self) {
      throw new E2dException(
          ErrorCode.NOT_FOUND,
          "nodes.find",
          name,
          "there is no node " + name + "; the nodes are " + names(others));
    }
    return found.stream().findFirst();
  }

  private String names(List<Node> others) {
    List<String> names = new ArrayList<>(List.of(status.node()));
    others.forEach(node -> names.add(node.name()));
    return names.stream().distinct().collect(Collectors.joining(", "));
  }

  /**
   * Whether to list a node. An unreachable node is listed as long as it is a member, or while the
   * members are unknown.
   */
  private boolean isRelevant(PeerSighting sighting) {
    if (silence(sighting).isZero()) {
      return true;
    }
    NodeInfo info = sighting.info();
    boolean replaced =
        sightings.stream()
            .anyMatch(other ->
                other.info().name().equals(info.name())
                    && other.lastSeenNanos() - sighting.lastSeenNanos() > 0);
    return !replaced && (isMember(info) || status.members().isEmpty());
  }

  private Duration silence(PeerSighting sighting) {
    Duration silence = Duration.ofNanos(now - sighting.lastSeenNanos());
    return silence.compareTo(SILENCE_LIMIT) > 0 ? silence : Duration.ZERO;
  }

  private Node reachable(PeerSighting sighting) {
    NodeInfo info = sighting.info();
    return new Node(info.name(), false, isMember(info), Optional.of(info), silence(sighting));
  }

  private boolean isMember(NodeInfo info) {
    return status.members().stream().anyMatch(member -> isOf(member, info));
  }

  private static Node unseen(MemberView member) {
    String name = member.name().isEmpty() ? member.peerUrl() : member.name();
    return new Node(name, false, true, Optional.empty(), Duration.ZERO);
  }

  private boolean isSelf(MemberView member) {
    return member.name().equals(status.node()) || member.peerUrl().equals(status.peerUrl());
  }

  private static boolean isOf(MemberView member, NodeInfo info) {
    return member.name().equals(info.name()) || member.peerUrl().equals(info.peerUrl());
  }
}
