package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/**
 * Finds out whether a member's etcd is alive. An etcd may still vote although its client port is
 * closed, for example behind a firewall, or in a standby cluster while its e2d process is down.
 *
 * @param proxied whether e2d, rather than etcd, serves the members' client ports
 */
public record MemberProbe(EtcdCluster client, long clusterId, boolean proxied) {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  public static MemberProbe of(EngineParts parts, long clusterId) {
    return new MemberProbe(parts.cluster(), clusterId, parts.process().isReadOnly());
  }

  /**
   * Whether the member is alive. The peer port is tried last, because it does not show which member
   * answers.
   */
  public boolean answers(Member member) {
    List<Long> found =
        member.clientUrls().stream().flatMap(url -> memberAt(url, member.id()).stream()).toList();
    return found.isEmpty()
        ? client.answersPeers(member, clusterId, proxied)
        : found.contains(member.id());
  }

  /**
   * Returns the ID of the member that answers at a client URL, or empty if it is unreachable. An
   * error response is assumed to come from the expected member.
   */
  private Optional<Long> memberAt(String url, long expected) {
    try {
      return Optional.of(client.status(url, DEADLINE).memberId());
    } catch (E2dException e) {
      return e.code() == ErrorCode.UNREACHABLE ? Optional.empty() : Optional.of(expected);
    }
  }
}
