package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.ListedMember;
import sh.crit.e2d.testkit.sim.etcd.MemberData;
import sh.crit.e2d.testkit.sim.etcd.RaftMembership;

/** The intact copies of a cluster's data on all disks. */
final class DataCopies {
  private final List<MemberData> all;

  private DataCopies(List<MemberData> all) {
    this.all = all;
  }

  static DataCopies of(List<EtcdHost> hosts, long clusterId) {
    return new DataCopies(
        hosts.stream()
            .flatMap(host -> intact(host).stream())
            .filter(copy -> copy.clusterId() == clusterId)
            .toList());
  }

  static Optional<MemberData> intact(EtcdHost host) {
    return host.disk().data().filter(d -> !host.disk().isCorrupt());
  }

  /** Whether a member's machine has another address, or another machine has the member's. */
  static boolean isDisplaced(List<EtcdHost> hosts, long memberId) {
    return hosts.stream()
        .filter(h -> h.disk().data().filter(d -> d.memberId() == memberId).isPresent())
        .anyMatch(h ->
            listedAt(h).filter(url -> !url.equals(h.peerUrl())).isPresent()
                || hosts.stream().anyMatch(machine -> isAt(machine, h)));
  }

  /** Whether a learner's machine has another address: it joins again, since its data is a copy. */
  static boolean isMovedLearner(List<EtcdHost> hosts, ListedMember member) {
    return member.learner()
        && hosts.stream()
            .filter(h -> intact(h).filter(d -> d.memberId() == member.id()).isPresent())
            .noneMatch(h -> h.peerUrl().equals(member.peerUrl()));
  }

  /** Whether any copy lists a member elsewhere than at its machine. */
  static boolean areMoved(List<EtcdHost> hosts) {
    return hosts.stream()
        .flatMap(host -> intact(host).stream())
        .anyMatch(copy ->
            hosts.stream()
                .anyMatch(host ->
                    intact(host)
                        .flatMap(other -> copy.membership().listed(other.memberId()))
                        .filter(listed -> !listed.peerUrl().equals(host.peerUrl()))
                        .isPresent()));
  }

  /** Whether a machine is where the data on another one lists that one. */
  private static boolean isAt(EtcdHost machine, EtcdHost previous) {
    return machine != previous && listedAt(previous).filter(machine.peerUrl()::equals).isPresent();
  }

  private static Optional<String> listedAt(EtcdHost host) {
    return intact(host)
        .flatMap(copy -> copy.membership().listed(copy.memberId()))
        .map(ListedMember::peerUrl);
  }

  /** Orders by the term of the last entry, then by its index. */
  static boolean isFresher(MemberData one, MemberData than) {
    return one.clusterId() == than.clusterId()
        && (one.lastTerm() > than.lastTerm()
            || (one.lastTerm() == than.lastTerm() && one.length() > than.length()));
  }

  /** Returns how many of the voters have a copy. */
  long holders(RaftMembership membership) {
    return membership.listedMembers().stream()
        .filter(listed -> !listed.learner())
        .filter(listed -> all.stream().anyMatch(d -> d.memberId() == listed.id()))
        .count();
  }

  /**
   * Whether any of them would be elected if all were started. The last membership change may only
   * have been committed on lost disks; a member that does not know it waits for the votes of the
   * old membership.
   */
  boolean canElect() {
    return all.stream().anyMatch(copy -> isElectable(copy, copy.membership()));
  }

  /**
   * Returns the state before a recovery.
   *
   * @param recovering the member that has just marked its whole log as committed, to continue alone
   */
  boolean canElect(MemberData recovering) {
    return all.stream()
        .anyMatch(copy ->
            isElectable(copy, copy == recovering ? recovering.beforeKept() : copy.membership()));
  }

  private boolean isElectable(MemberData copy, RaftMembership known) {
    long votes =
        all.stream().filter(d -> known.isVoter(d.memberId()) && !isFresher(d, copy)).count();
    return known.isVoter(copy.memberId()) && votes >= known.quorum();
  }
}
