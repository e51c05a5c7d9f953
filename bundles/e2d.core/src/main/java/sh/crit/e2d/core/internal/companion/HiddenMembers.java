package sh.crit.e2d.core.internal.companion;

import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * Recognizes hidden members, which this machine cannot contact because they advertise only a URL
 * that other members share: a load balancer's URL, or a loopback address as in k0s.
 */
final class HiddenMembers {
  private HiddenMembers() {}

  /**
   * Gives hidden members the status UNKNOWN instead of UNREACHABLE.
   *
   * @param answers the statuses by client URL
   */
  static List<MemberView> mark(List<MemberView> members, Map<String, MemberStatus> answers) {
    return members.stream()
        .map(member -> isHidden(member, members, answers) ? unknown(member) : member)
        .toList();
  }

  private static boolean isHidden(
      MemberView member, List<MemberView> members, Map<String, MemberStatus> answers) {
    String url = member.clientUrl();
    String answered = answers.containsKey(url) ? HexId.format(answers.get(url).memberId()) : "";
    return member.status() == MemberView.Status.UNREACHABLE
        && !MemberUrls.containHost(List.of(member.peerUrl()), url)
        && members.stream()
            .filter(other -> !other.id().equals(member.id()))
            .anyMatch(other -> other.clientUrl().equals(url) || other.id().equals(answered));
  }

  private static MemberView unknown(MemberView member) {
    return new MemberView(
        member.name(),
        member.id(),
        member.peerUrl(),
        member.clientUrl(),
        member.role(),
        MemberView.Status.UNKNOWN,
        0,
        0,
        member.stance(),
        "",
        "");
  }
}
