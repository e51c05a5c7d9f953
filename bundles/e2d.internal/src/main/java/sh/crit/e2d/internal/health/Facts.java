package sh.crit.e2d.internal.health;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.standby.StandbyView;

/** Answers the judge's questions about a status. */
record Facts(NodeStatusView status) {
  /**
   * Only a quorum can list the members. That list may be stale if the local etcd has been stopped
   * since.
   */
  boolean hasQuorum() {
    boolean stopped = !isCompanion() && status.etcdPid() == 0 && !members(this::isLocal).isEmpty();
    return !status.members().isEmpty() && !(stopped && isMajorityUnreachable());
  }

  boolean isMajorityUnreachable() {
    int lost = lostVoters().size();
    return lost > 0 && lost * 2 >= voters();
  }

  int voters() {
    return members(each -> each.role() != MemberView.Role.LEARNER).size();
  }

  List<MemberView> lostVoters() {
    return members(each ->
        each.role() != MemberView.Role.LEARNER
            && !each.answers()
            && each.status() != MemberView.Status.UNKNOWN);
  }

  /** The members whose etcd answers while their e2d does not, which shows as a missing mode. */
  List<MemberView> unsupervised() {
    return members(each -> each.answers() && each.stance().isEmpty() && !isLocal(each));
  }

  List<MemberView> members(Predicate<MemberView> condition) {
    return status.members().stream().filter(condition).toList();
  }

  boolean isLocal(MemberView member) {
    return member.name().equals(status.node());
  }

  /** Whether this node cannot query etcd, so that a missing answer says nothing of the quorum. */
  boolean isBlind() {
    if (isCompanion()) {
      return is(NodeStatus.STARTING, NodeStatus.REFUSED);
    }
    boolean unchecked =
        isUnread()
            || is(NodeStatus.STARTING)
            || waits(WaitingState.UNANSWERED, WaitingState.LOCKED_OUT, WaitingState.SICKNESS);
    return status.etcdPid() != 0 && unchecked && !waits(WaitingState.QUORUM);
  }

  /** Whether the launcher still waits for a disk or a name. The node then has no name yet. */
  boolean isUnread() {
    return status.node().isEmpty();
  }

  /**
   * Whether the local etcd serves clients. It keeps running while the node waits because of a
   * conflict or a lost member.
   */
  boolean servesLocally() {
    return is(NodeStatus.RUNNING)
        || (is(NodeStatus.DEGRADED)
            && waits(
                WaitingState.CONTRADICTION,
                WaitingState.SPLIT_BRAIN,
                WaitingState.LOCKED_OUT,
                WaitingState.LOST_MEMBER));
  }

  boolean isForming() {
    return is(NodeStatus.FOUNDING, NodeStatus.RESTORING);
  }

  boolean isCompanion() {
    return status.companion().isPresent();
  }

  boolean isFenced() {
    return is(StandbyView.Role.FENCED) || shows(Cause.FENCED);
  }

  boolean refusesClients() {
    return status.standby().filter(StandbyView::refusesClients).isPresent();
  }

  boolean is(StandbyView.Role role) {
    return status.standby().filter(part -> part.role() == role).isPresent();
  }

  boolean is(NodeStatus... states) {
    return List.of(states).contains(status.state());
  }

  boolean shows(Cause cause) {
    return status.codedWarnings().stream().anyMatch(cause::isShownBy);
  }

  boolean waits(WaitingState... states) {
    return Stream.of(states)
        .anyMatch(state ->
            status.codedWaits().stream().anyMatch(each -> each.code().equals(state.code())));
  }
}
