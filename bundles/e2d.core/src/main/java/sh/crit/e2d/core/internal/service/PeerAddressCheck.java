package sh.crit.e2d.core.internal.service;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Checks that etcd's member list has this node's configured peer URL. The other members take the
 * URL from that list, so changing the configuration alone has no effect.
 */
final class PeerAddressCheck {
  private PeerAddressCheck() {}

  /**
   * Describes a mismatch in one line; empty if there is none. Also empty while etcd is not running,
   * because the local data may then belong to another node, for which the member list is correct.
   */
  static Optional<String> problem(Observation seen) {
    String configured = seen.self().peerUrl();
    if (!seen.etcd().running()) {
      return Optional.empty();
    }
    return seen.etcd()
        .data()
        .value()
        .filter(DataDescriptor::isIntact)
        .flatMap(data -> listed(seen, data))
        .filter(m -> !m.peerUrls().isEmpty() && !m.isAt(configured))
        .map(m -> line(m, configured));
  }

  /** Finds this member in the cluster's member list or, without a quorum, in the local data. */
  private static Optional<Member> listed(Observation seen, DataDescriptor data) {
    List<Member> members =
        seen.cluster()
            .value()
            .filter(c -> c.clusterId() == data.clusterId())
            .map(ClusterReading::members)
            .orElse(data.members());
    return members.stream().filter(m -> m.id() == data.memberId()).findFirst();
  }

  private static String line(Member member, String configured) {
    return "this node's peer URL is "
        + configured
        + ", but the cluster lists its member "
        + HexId.format(member.id())
        + " at "
        + String.join(",", member.peerUrls())
        + ", where the other members cannot reach it; e2d plan shows what the change waits for";
  }
}
