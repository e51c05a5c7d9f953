package sh.crit.e2d.core.internal.companion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;

/**
 * The result of one round in which a companion polled its cluster.
 *
 * @param last the cluster as it was last read with a quorum; from this round if the state is
 *     RUNNING
 * @param source the client URL of the member to read from; empty if there is none
 * @param answers the status of each endpoint that answered, including those of other clusters
 */
record ClusterView(
    NodeStatus state,
    String reason,
    Optional<ClusterReading> last,
    String source,
    Map<String, MemberStatus> answers,
    List<Notice> warnings) {

  static final ClusterView NONE =
      new ClusterView(
          NodeStatus.STARTING, "asking the endpoints", Optional.empty(), "", Map.of(), List.of());

  Optional<ClusterReading> current() {
    return last.filter(any -> state == NodeStatus.RUNNING);
  }

  /** Returns what the companion is waiting for, which can only be a quorum of its cluster. */
  List<Notice> waits() {
    return state == NodeStatus.DEGRADED
        ? List.of(new Notice(WaitingState.WATCHED_ETCD.code(), reason))
        : List.of();
  }

  Optional<MemberStatus> own() {
    return Optional.ofNullable(answers.get(source));
  }

  Optional<Long> clusterId() {
    return own().map(MemberStatus::clusterId).or(() -> last.map(ClusterReading::clusterId));
  }

  String leader() {
    return current().flatMap(all -> all.member(all.leaderId())).map(Member::name).orElse("");
  }

  /** Returns the peer URL of the member at {@code source}, or else of the last member read. */
  String peerUrl() {
    return last.stream()
        .flatMap(all -> all.members().stream().filter(member -> isSource(member, all)))
        .flatMap(member -> member.peerUrls().stream())
        .findFirst()
        .orElse("");
  }

  /**
   * Whether this is the member at {@code source}. Compares member IDs if possible, because all
   * members may have the same client URL.
   */
  private boolean isSource(Member member, ClusterReading cluster) {
    return own()
        .map(status -> status.memberId() == member.id())
        .orElseGet(() -> member.isServedAt(cluster.endpoint()));
  }

  /** The alarms that make etcd reject writes, each with a remedy. */
  List<Notice> alarms() {
    String problems = own().map(status -> status.problems().toString()).orElse("");
    List<Notice> alarms = new ArrayList<>();
    if (problems.contains("alarm:NOSPACE")) {
      alarms.add(
          WarningCode.ALARM_NOSPACE.of(
              "etcd's database is full (alarm NOSPACE) and accepts no writes: delete keys, and run"
                  + " etcdctl compact and e2d defrag"));
    }
    if (problems.contains("alarm:CORRUPT")) {
      alarms.add(
          WarningCode.ALARM_CORRUPT.of(
              "etcd found that members differ (alarm CORRUPT) and accepts no writes: replace the member"
                  + " that differs, and run etcdctl alarm disarm"));
    }
    return alarms;
  }

  /** Reports the members that answer this node but have no leader, although the cluster has one. */
  List<HealthProblem> leaderless() {
    return current().stream()
        .filter(all -> all.leaderId() != 0)
        .flatMap(all -> all.members().stream())
        .filter(member ->
            answers.values().stream()
                .anyMatch(status -> status.memberId() == member.id() && status.leaderId() == 0))
        .map(member ->
            new HealthProblem(
                member.name(),
                HealthProblem.Cause.PEER_PORT_UNREACHABLE,
                member.name() + " has no leader, although the others have one",
                "check the network between the peer ports, and the log of " + member.name()))
        .toList();
  }
}
