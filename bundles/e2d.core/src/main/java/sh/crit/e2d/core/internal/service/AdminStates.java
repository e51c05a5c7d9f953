package sh.crit.e2d.core.internal.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Which nodes are active, paused or leaving, as set by the operator. The state of nodes that were
 * not recently reachable is unknown.
 */
final class AdminStates {
  private final Observation seen;
  private final List<NodeInfo> peers;

  /**
   * @param presenceNanos how long a peer counts as reachable after its last message
   */
  AdminStates(EngineState snapshot, long presenceNanos) {
    this.seen = snapshot.seen();
    List<PeerSighting> fresh =
        seen.peers().sightings().stream()
            .filter(s -> snapshot.atNanos() - s.lastSeenNanos() <= presenceNanos)
            .filter(s -> !s.info().gossip().equals(seen.self().gossip()))
            .toList();
    this.peers =
        fresh.stream()
            .filter(s -> fresh.stream().noneMatch(other -> succeeds(other, s)))
            .map(PeerSighting::info)
            .toList();
  }

  /** Whether {@code other} is a later process of the same node as {@code than}, after a restart. */
  private static boolean succeeds(PeerSighting other, PeerSighting than) {
    return other.info().gossip().equals(than.info().gossip())
        && other.lastSeenNanos() > than.lastSeenNanos();
  }

  /**
   * Returns the state of the node that runs the member. The node is identified by the member ID in
   * its data or, if it has no intact data, by its peer URL.
   */
  Optional<Stance> of(Member member) {
    DataDescriptor own = seen.etcd().data().value().orElseGet(() -> DataDescriptor.unknown(""));
    if (isAt(member, own, seen.self().peerUrl())) {
      return Optional.of(seen.state().stance());
    }
    return peers.stream()
        .filter(p -> isAt(member, p.data(), p.peerUrl()))
        .findFirst()
        .flatMap(NodeInfo::stance);
  }

  private static boolean isAt(Member member, DataDescriptor data, String peerUrl) {
    return data.isIntact() ? data.memberId() == member.id() : member.isAt(peerUrl);
  }

  /** The other nodes that were recently reachable. */
  List<NodeInfo> peers() {
    return peers;
  }

  /** Returns the names of the paused nodes, starting with this node if it is paused. */
  List<String> paused() {
    Stream<String> self =
        seen.state().stance() == Stance.PAUSED ? Stream.of(seen.self().name()) : Stream.empty();
    Stream<String> others =
        peers.stream()
            .filter(p -> p.stance().filter(s -> s == Stance.PAUSED).isPresent())
            .map(NodeInfo::name)
            .sorted();
    return Stream.concat(self, others).toList();
  }

  /** One line for each paused or leaving node. */
  List<String> notices() {
    List<String> lines = new ArrayList<>();
    if (seen.state().stance() != Stance.ACTIVE) {
      lines.add(
          "this node "
              + describe(seen.state().stance())
              + "; use e2d resume to return to normal operation");
    }
    peers.stream()
        .filter(p -> p.stance().filter(s -> s != Stance.ACTIVE).isPresent())
        .map(p ->
            "node "
                + p.name()
                + " at "
                + p.gossip()
                + " "
                + describe(p.stance().orElseThrow())
                + "; use e2d resume there to return to normal operation")
        .sorted()
        .forEach(lines::add);
    return lines;
  }

  private static String describe(Stance stance) {
    return stance == Stance.PAUSED ? "is paused" : "was asked to leave";
  }
}
