package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.operation.maintenance.SpaceMaintenance;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;

/**
 * The state of a companion's cluster at a moment when every member was healthy and caught up.
 *
 * <p>Companions take a lock to defragment. If its holder dies or times out, the lock can expire
 * while a member is still defragmenting. That member does not answer, so the health check fails and
 * keeps other companions from starting.
 *
 * @param voters the voting members, with the leader last
 */
record HealthyCluster(ClusterReading reading, List<DefragTarget> voters) {
  static final Duration DEADLINE = Duration.ofSeconds(5);

  /**
   * The number of Raft log entries by which a learner may lag. A voter is checked with a
   * linearizable read instead, which a learner does not serve.
   */
  private static final long LEARNER_LAG = 1000;

  /**
   * Checks the health of every member.
   *
   * @param known the cluster as it was last read; its members' client URLs may have been replaced
   *     by the configured endpoints
   * @throws E2dException if a check fails; the code is REFUSED_FOR_NOW if waiting may help
   */
  static HealthyCluster require(EtcdCluster client, ClusterReading known) throws E2dException {
    EndpointSurvey survey =
        new EndpointSurvey(
            client,
            known.members().stream().flatMap(m -> m.clientUrls().stream()).distinct().toList());
    long index = survey.answers().values().stream().mapToLong(MemberStatus::index).max().orElse(0);
    List<DefragTarget> voters = new ArrayList<>();
    for (Member member : known.members()) {
      String url =
          survey.ofMember(known, member).findFirst().orElseThrow(() -> missing(member, survey));
      MemberStatus status = survey.answers().get(url);
      requireSafe(member, status);
      if (member.learner() ? status.applied() < index - LEARNER_LAG : survey.read(url).isEmpty()) {
        throw notNow(label(member) + " has not caught up with the cluster");
      }
      if (!member.learner()) {
        if (!basis(survey.read(url).orElseThrow()).equals(basis(known))) {
          throw notNow("the cluster's members have changed");
        }
        voters.add(new DefragTarget(label(member), url, status));
      }
    }
    voters.sort(Comparator.comparing(DefragTarget::leads).thenComparing(DefragTarget::name));
    HealthyCluster cluster = new HealthyCluster(known, List.copyOf(voters));
    if (voters.stream().anyMatch(voter -> voter.status().leaderId() != cluster.leader().id())) {
      throw notNow("the members are electing a leader");
    }
    return cluster;
  }

  private static void requireSafe(Member member, MemberStatus status) throws E2dException {
    if (status.problems().toString().contains("CORRUPT")) {
      throw refused("etcd has the alarm CORRUPT; see e2d status");
    }
    if (status.version().matches(SpaceMaintenance.UNSAFE)) {
      throw refused(
          "%s runs etcd %s, where a crash during defragmentation can corrupt data; upgrade etcd"
              .formatted(label(member), status.version()));
    }
  }

  private static E2dException missing(Member member, EndpointSurvey survey) {
    if (member.clientUrls().stream().anyMatch(survey.answers()::containsKey)) {
      return refused(
          "the health of %s is unknown, because another member answers at %s; list an address of each member in companion.endpoints, or run etcdctl defrag on each machine"
              .formatted(label(member), String.join(", ", member.clientUrls())));
    }
    return survey
        .failures(member.clientUrls())
        .flatMap(failure -> AccessMistakes.of(failure).stream())
        .findFirst()
        .map(HealthyCluster::refused)
        .orElseGet(() -> notNow(label(member) + " is unreachable, or is being defragmented"));
  }

  /**
   * Returns a fingerprint of the cluster and its members, on which a defragmentation plan is based.
   * It omits the database sizes and the leader, which may change before the operator confirms the
   * plan.
   */
  static String basis(ClusterReading reading) {
    return reading.clusterId()
        + " "
        + reading.members().stream().map(m -> m.id() + "/" + m.learner()).sorted().toList();
  }

  private static String label(Member member) {
    return member.name().isEmpty() ? HexId.format(member.id()) : member.name();
  }

  private static E2dException notNow(String why) {
    return new E2dException(
        ErrorCode.REFUSED_FOR_NOW, "order", "defrag", why + "; wait until all members are healthy");
  }

  static E2dException refused(String why) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "order", "defrag", why);
  }

  DefragTarget leader() {
    return voters.get(voters.size() - 1);
  }

  /**
   * Returns the voters' URLs in the order in which to try them. The leader comes first, because it
   * is defragmented last.
   */
  List<String> urls() {
    return Stream.concat(Stream.of(leader()), voters.stream())
        .map(DefragTarget::url)
        .distinct()
        .toList();
  }
}
