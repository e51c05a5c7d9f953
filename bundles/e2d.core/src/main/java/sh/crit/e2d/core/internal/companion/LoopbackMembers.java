package sh.crit.e2d.core.internal.companion;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.spi.etcd.EtcdCluster.MemberStatus;

/** Recognizes members on other machines that advertise a loopback address, as those of k0s do. */
final class LoopbackMembers {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)https?://(localhost|127\\.[0-9.]+|\\[::1]):\\d+/?");

  private LoopbackMembers() {}

  /**
   * Gives them the status UNKNOWN, because this machine's member answers at their client URL.
   *
   * @param answers by client URL
   */
  static List<MemberView> mark(List<MemberView> members, Map<String, MemberStatus> answers) {
    return members.stream()
        .map(
            member ->
                isElsewhere(member, answers.get(member.clientUrl()), members)
                    ? unknown(member)
                    : member)
        .toList();
  }

  private static boolean isElsewhere(
      MemberView member, MemberStatus answer, List<MemberView> members) {
    if (answer == null || !LOOPBACK.matcher(member.clientUrl()).matches()) {
      return false;
    }
    String local = HexId.format(answer.memberId());
    return !local.equals(member.id()) && members.stream().anyMatch(each -> each.id().equals(local));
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
        member.stance());
  }
}
