package sh.crit.e2d.testkit.sim.etcd;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/** etcd's own checks of membership changes, as the member that was called sees them. */
final class StrictRules {
  private static final long HEALTHY_FOR = 5_000_000_000L;

  private StrictRules() {}

  static void mayAdd(EtcdServer asked, String peerUrl) throws E2dException {
    RaftMembership membership = asked.raft().membership();
    if (connected(asked, voters(membership)) < membership.voters()) {
      throw SimEtcdClient.failure(ErrorCode.REFUSED_FOR_NOW, "etcdserver: unhealthy cluster");
    }
    mustBeFree(membership, peerUrl, 0);
    if (membership.listedMembers().stream().anyMatch(ListedMember::learner)) {
      throw SimEtcdClient.failure(
          ErrorCode.REFUSED_FOR_NOW, "etcdserver: too many learner members in cluster");
    }
  }

  static void mayReaddress(EtcdServer asked, long id, String peerUrl) throws E2dException {
    RaftMembership membership = asked.raft().membership();
    if (membership.listed(id).isEmpty()) {
      throw SimEtcdClient.failure(ErrorCode.NOT_FOUND, "etcdserver: member not found");
    }
    mustBeFree(membership, peerUrl, id);
  }

  private static void mustBeFree(RaftMembership membership, String peerUrl, long exceptId)
      throws E2dException {
    if (membership.listedMembers().stream()
        .anyMatch(s -> s.id() != exceptId && s.peerUrl().equals(peerUrl))) {
      throw SimEtcdClient.failure(ErrorCode.FAILED, "etcdserver: Peer URLs already exists");
    }
  }

  static void mayPromote(EtcdServer leader, long id) throws E2dException {
    Optional<ListedMember> listed = leader.raft().membership().listed(id);
    if (listed.isEmpty()) {
      throw SimEtcdClient.failure(ErrorCode.NOT_FOUND, "etcdserver: member not found");
    }
    if (!listed.get().learner()) {
      throw SimEtcdClient.failure(
          ErrorCode.FAILED, "etcdserver: can only promote a learner member");
    }
    if (!leader.raft().replication().inSync(id)) {
      throw SimEtcdClient.failure(
          ErrorCode.REFUSED_FOR_NOW,
          "etcdserver: can only promote a learner member which is in sync with leader");
    }
  }

  static void mayRemove(EtcdServer asked, long id) throws E2dException {
    RaftMembership membership = asked.raft().membership();
    ListedMember listed =
        membership
            .listed(id)
            .orElseThrow(
                () -> SimEtcdClient.failure(ErrorCode.NOT_FOUND, "etcdserver: member not found"));
    if (listed.learner()) {
      return;
    }
    List<ListedMember> rest = voters(membership).stream().filter(s -> s.id() != id).toList();
    long named = rest.stream().filter(s -> !s.name().isEmpty()).count();
    if (rest.isEmpty() || named < rest.size() / 2 + 1) {
      throw SimEtcdClient.failure(
          ErrorCode.REFUSED_FOR_NOW, "etcdserver: re-configuration failed: not enough members");
    }
    boolean down = id != asked.memberId() && asked.connectedSince(listed).isEmpty();
    int active = connected(asked, voters(membership));
    if (!down && active - 1 < 1 + (membership.voters() - 1) / 2) {
      throw SimEtcdClient.failure(ErrorCode.REFUSED_FOR_NOW, "etcdserver: unhealthy cluster");
    }
  }

  private static List<ListedMember> voters(RaftMembership membership) {
    return membership.listedMembers().stream().filter(s -> !s.learner()).toList();
  }

  /**
   * Returns how many of these the member has been connected with for long enough, including itself.
   */
  private static int connected(EtcdServer asked, List<ListedMember> listedMembers) {
    int connected = 0;
    for (ListedMember listed : listedMembers) {
      boolean own = listed.id() == asked.memberId();
      if (own
          || asked.connectedSince(listed).filter(t -> asked.isAgo(t, HEALTHY_FOR)).isPresent()) {
        connected++;
      }
    }
    return connected;
  }
}
