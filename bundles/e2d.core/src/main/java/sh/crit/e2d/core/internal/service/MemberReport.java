package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.MemberUrls;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;

/** Asks each member for its own status. */
public final class MemberReport {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final EtcdCluster cluster;
  private final Stragglers stragglers;
  private final LongSupplier nanos;

  public MemberReport(EtcdCluster cluster, Stragglers stragglers, LongSupplier nanos) {
    this.stragglers = stragglers;
    this.nanos = nanos;
    this.cluster = cluster;
  }

  /**
   * Returns the members in the order of etcd's member list. They are queried in parallel, so that a
   * dead member costs little time.
   *
   * @param adminStates the mode that the operator has set on each member's node, where known
   */
  public List<MemberView> of(
      ClusterReading reading, Function<Member, Optional<Stance>> adminStates) {
    long asked = nanos.getAsLong();
    List<CompletableFuture<MemberView>> answers =
        reading.members().stream()
            .map(m -> ask(m, reading.leaderId(), adminStates.apply(m)))
            .toList();
    List<MemberView> members = answers.stream().map(CompletableFuture::join).toList();
    stragglers.judge(reading, members, asked, nanos.getAsLong());
    return members;
  }

  /** Attaches to each member its own health problem, or else one that is not tied to a member. */
  public static List<MemberView> withHealthProblems(
      List<MemberView> members, List<HealthProblem> healthProblems) {
    return members.stream()
        .map(member ->
            named(member.name(), healthProblems)
                .or(() -> named("", healthProblems))
                .map(problem -> problem.appliedTo(member))
                .orElse(member))
        .toList();
  }

  /** Attaches to each member its zone. The map's keys are peer URLs. */
  static List<MemberView> withZones(List<MemberView> members, Map<String, String> zones) {
    return members.stream().map(member -> member.inZone(zone(member, zones))).toList();
  }

  private static String zone(MemberView member, Map<String, String> zones) {
    return zones.keySet().stream()
        .filter(url -> MemberUrls.contain(List.of(member.peerUrl()), url))
        .map(zones::get)
        .findFirst()
        .orElse("");
  }

  private static Optional<HealthProblem> named(String name, List<HealthProblem> healthProblems) {
    return healthProblems.stream().filter(each -> each.member().equals(name)).findFirst();
  }

  /**
   * Whether too few voters answered for a quorum, in a cluster of several voters. Members that have
   * not started yet are not asked, and do not count as unreachable.
   */
  static boolean isMajorityUnreachable(List<MemberView> members) {
    List<MemberView> voters =
        members.stream().filter(m -> m.role() != MemberView.Role.LEARNER).toList();
    long unresponsive =
        voters.stream()
            .filter(m -> !m.answers() && m.status() != MemberView.Status.UNSTARTED)
            .count();
    return voters.size() > 1 && voters.size() - unresponsive < ClusterSpec.quorum(voters.size());
  }

  private CompletableFuture<MemberView> ask(Member member, long leaderId, Optional<Stance> stance) {
    if (!member.started() || member.clientUrls().isEmpty()) {
      return CompletableFuture.completedFuture(
          view(member, leaderId, stance, MemberView.Status.UNSTARTED, Optional.empty()));
    }
    return Inquiry.start(DEADLINE, time -> cluster.status(member.clientUrls().get(0), time))
        // Check the member ID, because another member may have started at this address.
        .thenApply(answer -> answer.filter(status -> status.memberId() == member.id()))
        .thenApply(answer ->
            view(
                member,
                leaderId,
                stance,
                answer.isPresent() ? MemberView.Status.HEALTHY : MemberView.Status.UNREACHABLE,
                answer));
  }

  private static MemberView view(
      Member member,
      long leaderId,
      Optional<Stance> stance,
      MemberView.Status status,
      Optional<EtcdCluster.MemberStatus> answer) {
    return new MemberView(
        member.name(),
        HexId.format(member.id()),
        first(member.peerUrls()),
        first(member.clientUrls()),
        role(member, leaderId),
        status,
        answer.map(EtcdCluster.MemberStatus::revision).orElse(0L),
        answer.map(EtcdCluster.MemberStatus::dbSize).orElse(0L),
        stance,
        "",
        "");
  }

  private static MemberView.Role role(Member member, long leaderId) {
    if (member.learner()) {
      return MemberView.Role.LEARNER;
    }
    return member.id() == leaderId ? MemberView.Role.LEADER : MemberView.Role.VOTER;
  }

  private static String first(List<String> urls) {
    return urls.isEmpty() ? "" : urls.get(0);
  }

  /**
   * Returns a warning about the voters that do not answer, because they still count toward the
   * quorum size.
   */
  public static Optional<String> unreachable(
      List<MemberView> members, boolean cutOff, boolean standby) {
    List<MemberView> voters =
        members.stream().filter(m -> m.role() != MemberView.Role.LEARNER).toList();
    List<MemberView> unresponsive =
        voters.stream()
            .filter(m -> !m.answers() && m.status() != MemberView.Status.UNKNOWN)
            .toList();
    long answering = (long) voters.size() - unresponsive.size();
    return unresponsive.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "not answering: "
                + unresponsive.stream()
                    .map(m ->
                        (m.name().isEmpty() ? "a new member" : m.name()) + " (" + m.peerUrl() + ")")
                    .collect(Collectors.joining(", "))
                + "; "
                + answering
                + " of "
                + HumanText.count(voters.size(), "voter answers", "voters answer")
                + "; "
                + consequence(answering, voters.size(), cutOff, standby));
  }

  /**
   * Describes how the missing answers affect the quorum. In a standby cluster, e2d rather than etcd
   * serves the client port, so a missing answer says nothing about the quorum.
   */
  private static String consequence(long answering, long voters, boolean cutOff, boolean standby) {
    if (standby) {
      return "a standby's member does not answer without its e2d, although its etcd may still"
          + " vote; make sure that e2d runs there";
    }
    return cutOff
        ? "the cluster had a quorum a moment ago, but this machine does not reach them. One of"
            + " them may be shutting down; if this persists, check firewalls and how this machine"
            + " resolves their names"
        : ClusterSpec.tolerance(answering, voters);
  }
}
