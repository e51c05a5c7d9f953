package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Finds members whose etcd answers while their e2d does not. */
final class UnreachableNodes {
  /**
   * How long a node may be unreachable without a warning. Longer than a restart of e2d by systemd.
   */
  private static final long GRACE_NANOS = Duration.ofSeconds(15).toNanos();

  private UnreachableNodes() {}

  /**
   * Returns a warning for each member whose e2d is unreachable. Returns none just after this node
   * has started, because it has not received gossip from all nodes yet.
   */
  static List<String> warnings(EngineState snapshot, List<MemberView> members) {
    if (snapshot.atNanos() - snapshot.decision().memory().startedNanos() < GRACE_NANOS) {
      return List.of();
    }
    List<NodeInfo> reachable =
        snapshot.seen().peers().sightings().stream()
            .filter(sighting -> snapshot.atNanos() - sighting.lastSeenNanos() < GRACE_NANOS)
            .map(PeerSighting::info)
            .toList();
    return members.stream()
        .filter(member -> member.answers() && member.stance().isEmpty())
        .filter(member -> !isAt(member, snapshot.seen().self().peerUrl()))
        .filter(member -> reachable.stream().noneMatch(node -> runs(node, member)))
        .map(member ->
            "e2d on "
                + member.name()
                + " is unreachable, although its etcd is running; start e2d there, or fix the"
                + " network to its gossip port")
        .toList();
  }

  private static boolean runs(NodeInfo node, MemberView member) {
    return isAt(member, node.peerUrl()) || HexId.format(node.data().memberId()).equals(member.id());
  }

  private static boolean isAt(MemberView member, String peerUrl) {
    return MemberUrls.contain(List.of(member.peerUrl()), peerUrl);
  }
}
