package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/**
 * Finds out which members can connect to a peer with TLS. A member that serves its clients with TLS
 * can, because it was started with certificates.
 */
public final class TlsMembers {
  private static final Duration ANSWER = Duration.ofSeconds(3);

  private TlsMembers() {}

  /** Whether a member answers with TLS, even if it advertises http URLs. */
  public static boolean answers(EtcdCluster client, Member member) {
    return member.clientUrls().stream()
        .map(url -> url.replaceFirst("^http:", "https:"))
        .anyMatch(url -> answersAt(client, url, member.id()));
  }

  private static boolean answersAt(EtcdCluster client, String url, long id) {
    try {
      return client.status(url, ANSWER).memberId() == id;
    } catch (E2dException e) {
      return false;
    }
  }

  /**
   * Checks that all members can connect to a new member that uses TLS. Members with an https peer
   * URL are assumed to be able to.
   *
   * @throws E2dException REFUSED_FOR_NOW if a member would be unable to connect
   */
  public static void require(EtcdCluster client, String peerUrl, List<Member> members)
      throws E2dException {
    if (!peerUrl.startsWith("https:")) {
      return;
    }
    List<Member> without =
        members.stream()
            .filter(m -> m.started() && m.peerUrls().stream().allMatch(u -> u.startsWith("http:")))
            .filter(m -> !answers(client, m))
            .toList();
    if (!without.isEmpty()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "core.join",
          peerUrl,
          "this node uses TLS, but these members do not: "
              + without.stream().map(Member::name).collect(Collectors.joining(", "))
              + "; set tls.allowPlaintext here until they do");
    }
  }
}
