package sh.crit.e2d.brain.internal.healing;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Takes the leadership from a member whose etcd serves while its e2d is down (situation 30 in the
 * manual). This is necessary because only the leader's e2d takes incremental backups and removes
 * failed members.
 */
final class UnattendedLeader {
  /**
   * How long the leader's e2d must be down before another member takes over. A restart or an
   * upgrade of e2d takes less time, and so causes no election.
   */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(25);

  private UnattendedLeader() {}

  static Map<Long, Long> since(RuleContext context, Map<Long, Long> before) {
    long term = context.data().term();
    return leader(context).isPresent()
        ? Map.of(term, before.getOrDefault(term, context.nowNanos()))
        : Map.of();
  }

  /** Returns the leader if its e2d is unreachable. */
  private static Optional<Member> leader(RuleContext context) {
    long id = context.etcd().leaderId();
    Optional<ClusterReading> cluster = context.cluster();
    return cluster
        .flatMap(reading -> reading.member(id))
        .filter(any -> context.data().memberId() != id)
        .filter(member -> context.nodeOf(member).isEmpty() && !member.clientUrls().isEmpty())
        .filter(any -> context.present().stream().noneMatch(node -> node.data().memberId() == id));
  }

  static Optional<Healing.Treatment> treat(RuleContext context) {
    long term = context.data().term();
    Long since = context.memory().healthHistory().unattendedSince().get(term);
    Checkup checkup = context.checkup();
    int turn = successors(checkup).indexOf(checkup.self());
    if (since == null
        || turn < 0
        || context.nowNanos() - since < TIMEOUT_NANOS + UnhealthyLeader.TURN_NANOS * turn) {
      return Optional.empty();
    }
    return leader(context)
        .filter(leader -> checkup.reachesQuorum(checkup.self(), any -> true))
        .filter(leader -> !isOnlyCutOffFromSelf(checkup, leader))
        .map(leader ->
            new Healing.Treatment(
                Situation.UNATTENDED_LEADER,
                new HealthProblem(
                    leader.name(),
                    HealthProblem.Cause.PORT_UNREACHABLE,
                    "e2d on the leader " + leader.name() + " is unreachable",
                    "start e2d there"),
                new Step.TakeLeadership(leader, term, context.self().clientUrl()),
                obstacle(context)));
  }

  /** The voters that could lead, in the order in which they try to take over. */
  private static List<MeasuredNode> successors(Checkup checkup) {
    return checkup.nodes().stream()
        .filter(n -> n.votes() && n.stance() == Stance.ACTIVE && checkup.impairment(n).isEmpty())
        .sorted(Comparator.comparingLong(MeasuredNode::id))
        .toList();
  }

  /**
   * Whether another node reaches the leader's e2d although this one does not. Two nodes with a
   * broken link would otherwise take the leadership from each other forever.
   */
  private static boolean isOnlyCutOffFromSelf(Checkup checkup, Member leader) {
    return links(checkup.self(), leader).anyMatch(link -> !reachesGossip(link))
        && checkup.nodes().stream()
            .flatMap(node -> links(node, leader))
            .anyMatch(UnattendedLeader::reachesGossip);
  }

  private static Stream<Measurements.Link> links(MeasuredNode from, Member to) {
    return from.measurements().links().stream().filter(link -> to.isAt(link.peerUrl()));
  }

  private static boolean reachesGossip(Measurements.Link link) {
    return !link.unreachable().contains(Measurements.Port.GOSSIP);
  }

  private static String obstacle(RuleContext context) {
    return UnhealthyLeader.hasJustTriedToLead(context)
        ? "a minute to pass since the last attempt"
        : UnhealthyLeader.pausedVoter(context.checkup());
  }
}
