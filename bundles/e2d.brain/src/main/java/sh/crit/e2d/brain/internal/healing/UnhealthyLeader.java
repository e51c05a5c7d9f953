package sh.crit.e2d.brain.internal.healing;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.HealthHistory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;

/**
 * Takes the leadership from an unhealthy leader (situation 23 in the manual). The node that would
 * take over (the successor) decides, because the leader's node may be too unhealthy to do so. The
 * decision needs no quorum read, which a slow leader may not answer in time. Raft itself keeps a
 * handover safe.
 *
 * <p>Writes that are in flight during a handover may time out, so handovers are kept to a minimum.
 * There is no handover if the other voters have no quorum without the leader, and the leadership
 * does not move back when the previous leader recovers. A member that was unhealthy does not take
 * over during a probation period, which grows from 2 minutes to eight and a half hours. A day
 * without problems or a restart of e2d resets that period.
 */
final class UnhealthyLeader {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The timeout for network problems. It gives every node time to probe a link again before one of
   * the two nodes on that link is blamed.
   */
  private static final long LINK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /**
   * How long a successor waits for each successor ahead of it in the order. The wait is limited,
   * because that successor may be on probation.
   */
  static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * The pause between attempts to take over. A leader drops writes during each attempt, even a
   * failed one.
   */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long PROBATION_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long FORGIVEN_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final int MAX_TERMS = 5;

  private UnhealthyLeader() {}

  /** The voters that would be much better leaders, in the order in which they try to take over. */
  private static List<MeasuredNode> successors(RuleContext context) {
    Checkup checkup = context.checkup();
    Optional<MeasuredNode> leader = checkup.node(context.etcd().leaderId());
    Optional<HealthProblem> healthProblem = leader.flatMap(checkup::impairment);
    if (healthProblem.isEmpty() || !context.etcd().running()) {
      return List.of();
    }
    return checkup.nodes().stream()
        .filter(n -> n.votes() && n.stance() != Stance.LEFT && checkup.impairment(n).isEmpty())
        .filter(n -> checkup.slowness().isMuchBetter(n, leader.get(), healthProblem.get().cause()))
        .sorted(Comparator.comparingLong(MeasuredNode::id))
        .toList();
  }

  static Map<Long, Long> since(RuleContext context, Map<Long, Long> before) {
    long term = context.data().term();
    return successors(context).contains(context.checkup().self())
        ? Map.of(term, before.getOrDefault(term, context.nowNanos()))
        : Map.of();
  }

  /**
   * Returns this member's updated probation. Each Raft term in which the member was an unhealthy
   * leader makes the probation four times as long, because the member may be slow only under a
   * leader's load and look healthy after a handover.
   */
  static HealthHistory.Probation probation(RuleContext context, HealthHistory.Probation before) {
    MeasuredNode self = context.checkup().self();
    long now = context.nowNanos();
    if (context.checkup().impairment(self).isEmpty()) {
      return before.untilNanos() < now - FORGIVEN_NANOS ? HealthHistory.Probation.NONE : before;
    }
    boolean leads = context.etcd().leaderId() == self.id();
    if (!leads || successors(context).isEmpty()) {
      return new HealthHistory.Probation(
          now,
          Math.max(
              before.untilNanos(),
              now + (leads ? PROBATION_NANOS : followersProbation(context, before))),
          before.terms(),
          before.lastTerm());
    }
    long term = context.data().term();
    int terms = Math.min(MAX_TERMS, before.terms() + (term == before.lastTerm() ? 0 : 1));
    return new HealthHistory.Probation(
        now, now + (PROBATION_NANOS << (2 * terms - 1)), terms, term);
  }

  /**
   * Returns the length of a follower's probation. It grows with the duration of the health problem,
   * so that a brief problem does not keep the follower from replacing an unhealthy leader.
   */
  private static long followersProbation(RuleContext context, HealthHistory.Probation before) {
    long now = context.nowNanos();
    boolean continues = before.unhealthyNanos() >= now - context.spec().presence().toNanos();
    return continues
        ? Math.min(
            PROBATION_NANOS,
            (before.untilNanos() - before.unhealthyNanos()) + (now - before.unhealthyNanos()))
        : 0;
  }

  static Optional<Healing.Treatment> treat(RuleContext context) {
    Checkup checkup = context.checkup();
    long term = context.data().term();
    Long since = context.memory().healthHistory().leaderSince().get(term);
    if (since == null || context.data().memberId() != checkup.self().id()) {
      return Optional.empty();
    }
    MeasuredNode leader = checkup.node(context.etcd().leaderId()).orElseThrow();
    HealthProblem healthProblem = checkup.impairment(leader).orElseThrow();
    boolean links =
        healthProblem.cause() == Cause.SLOW_LINKS
            || healthProblem.cause() == Cause.PEER_PORT_UNREACHABLE;
    long due =
        since
            + (links ? LINK_TIMEOUT_NANOS : TIMEOUT_NANOS)
            + TURN_NANOS * successors(context).indexOf(checkup.self());
    Step step =
        new Step.TakeLeadership(leader.member().orElseThrow(), term, context.self().clientUrl());
    return Optional.of(
        new Healing.Treatment(
            Situation.SICK_LEADER, healthProblem, step, obstacle(context, leader, due)));
  }

  /**
   * Returns what to wait for if another voter is paused, or else an empty string. The operator who
   * paused that voter may rely on the leader staying the same.
   */
  static String pausedVoter(Checkup checkup) {
    return checkup.nodes().stream()
        .filter(n -> n.isVoter() && n.stance() == Stance.PAUSED && !n.is(checkup.self()))
        .map(n -> "e2d resume on " + n.name())
        .findFirst()
        .orElse("");
  }

  /**
   * Whether the last step was a recent attempt of the given kind. An attempt whose request was
   * never sent to etcd is ignored.
   */
  static boolean hasTried(RuleContext context, Predicate<Step> attempt, long withinNanos) {
    return context
        .seen()
        .lastStep()
        .filter(r -> attempt.test(r.step()) && context.nowNanos() - r.atNanos() < withinNanos)
        .filter(r -> !r.failure().equals(Optional.of(ErrorCode.PRECONDITION_FAILED)))
        .isPresent();
  }

  static boolean hasJustTriedToLead(RuleContext context) {
    long term = context.data().term();
    return hasTried(
        context, s -> s instanceof Step.TakeLeadership t && t.term() == term, RETRY_NANOS);
  }

  private static String obstacle(RuleContext context, MeasuredNode leader, long dueNanos) {
    Checkup checkup = context.checkup();
    long now = context.nowNanos();
    if (!pausedVoter(checkup).isEmpty()) {
      return pausedVoter(checkup);
    }
    // A leader that has only lost a network link can still be a follower, so count it toward the
    // quorum.
    boolean follows =
        checkup.impairment(leader).orElseThrow().cause() == Cause.PEER_PORT_UNREACHABLE;
    if (!checkup.reachesQuorum(checkup.self(), n -> follows || !n.is(leader))) {
      return "a quorum of healthy voters besides " + leader.name();
    }
    if (now < context.memory().healthHistory().probation().untilNanos()) {
      return "this member to stay healthy for longer";
    }
    if (hasJustTriedToLead(context)) {
      return "a minute to pass since the last attempt";
    }
    return now < dueNanos ? "a few more seconds, in case " + leader.name() + " recovers" : "";
  }
}
