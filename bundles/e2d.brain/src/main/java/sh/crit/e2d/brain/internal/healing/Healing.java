package sh.crit.e2d.brain.internal.healing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.HealthHistory;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.Reachability;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Chooses the remedies for members that are alive but unhealthy (situations 23 to 26 and 30 in the
 * manual). A remedy that cannot be applied yet only adds a wait message to the decision of the
 * other rules, so that it never blocks them.
 */
public final class Healing {
  /**
   * In these situations the identity of the members is uncertain, so the only remedy is to restart
   * a hung etcd.
   */
  private static final List<Situation> DISPUTED =
      List.of(
          Situation.TWO_CLUSTERS,
          Situation.CONTRADICTION,
          Situation.ADDRESS_CHANGED,
          Situation.REMOVED,
          Situation.MAJORITY_LOST);

  /**
   * What a node waits for while other members contradict the leader's data. A new voter would copy
   * the leader's data, and could give the wrong data a majority.
   */
  public static final String UNDISPUTED_LEADER = "a leader that has the majority's data";

  private Healing() {}

  /**
   * A step that remedies a health problem.
   *
   * @param obstacle what must happen first; empty if nothing
   */
  record Treatment(Situation situation, HealthProblem healthProblem, Step step, String obstacle) {}

  /**
   * Returns the memory, updated with the current health problems. Time in which this node made no
   * observations does not count.
   */
  public static Memory update(RuleContext context) {
    HealthHistory before = context.memory().healthHistory();
    boolean slept =
        context.nowNanos() - context.memory().memberFailures().lookedNanos()
            > context.spec().presence().toNanos();
    return context
        .memory()
        .withHealthHistory(
            new HealthHistory(
                slept ? Map.of() : UnhealthyLeader.since(context, before.leaderSince()),
                slept ? Map.of() : UnattendedLeader.since(context, before.unattendedSince()),
                slept ? Map.of() : UselessMember.since(context, before.uselessSince()),
                UnhealthyLeader.probation(context, before.probation())));
  }

  public static Decision decide(RuleContext context, Decision usual) {
    List<Treatment> treatments = new ArrayList<>();
    HungEtcd.treat(context).ifPresent(treatments::add);
    if (!DISPUTED.contains(usual.situation()) && context.state().stance() != Stance.LEFT) {
      StuckLeader.treat(context).ifPresent(treatments::add);
      context.cluster().flatMap(c -> DifferingMember.treat(context, c)).ifPresent(treatments::add);
      if (usual.step().isEmpty()) {
        UnhealthyLeader.treat(context).ifPresent(treatments::add);
        UnattendedLeader.treat(context).ifPresent(treatments::add);
        context.cluster().flatMap(c -> UselessMember.treat(context, c)).ifPresent(treatments::add);
      }
    }
    List<Awaited> waitingFor = new ArrayList<>();
    for (Treatment treatment : treatments) {
      if (!context.spec().heals()) {
        waitingFor.add(WaitingState.MANUAL_HEALING.of(treatment.step().describe()));
      } else if (!treatment.obstacle().isEmpty()) {
        waitingFor.add(
            WaitingState.SICKNESS.of(
                treatment.obstacle() + "; then this node will " + treatment.step().describe()));
      } else {
        boolean own = treatment.healthProblem().member().equals(context.self().name());
        return new DecisionBuilder(context, treatment.situation())
            .step(
                own ? NodeStatus.DEGRADED : usual.status(),
                treatment.healthProblem().summary(),
                treatment.step());
      }
    }
    return waitingFor.isEmpty() || usual.step().isPresent()
        ? usual
        : DecisionBuilder.alsoWaiting(usual, waitingFor);
  }

  /**
   * Delays a membership change while the quorum needs a member that votes but whose database is
   * stalled. After the change, that member would take no part in Raft until it had applied the
   * change.
   */
  public static Decision keepQuorum(RuleContext context, Decision decision) {
    Optional<Step> change =
        decision
            .step()
            .filter(s -> s instanceof Step.MembershipChange && !(s instanceof Step.MoveLeader));
    if (change.isEmpty() || context.checkup().neededForTheirVotes().isEmpty()) {
      return decision;
    }
    String needed = context.checkup().neededForTheirVotes().get(0).name();
    return new DecisionBuilder(context.with(decision.memory()), decision.situation())
        .wait(
            decision.status(),
            decision.reason(),
            List.of(
                WaitingState.SICKNESS.of(
                    needed
                        + " to serve again, because the quorum needs it; then this node will "
                        + change.get().describe())));
  }

  /**
   * Returns what must happen before the voter can be removed; empty if it can be removed at once.
   */
  static String obstacleToRemoval(RuleContext context, ClusterReading cluster, MeasuredNode node) {
    if (!context.readingIsAfterLastStep()) {
      return "an up-to-date member list";
    }
    Checkup checkup = context.checkup();
    if (checkup.isLeaderDisputed(cluster)) {
      return UNDISPUTED_LEADER;
    }
    MeasuredNode leader = checkup.node(cluster.leaderId()).orElse(checkup.self());
    if (!checkup.reachesQuorum(leader, n -> !n.is(node))
        || cluster.voters() - 1 < ClusterSpec.quorum(context.size())) {
      return "a quorum of healthy voters besides " + node.name();
    }
    // etcd adds no member while a voter is disconnected, so removing such a voter must not wait for
    // a join.
    boolean connected = node.answers() && !Reachability.isCut(leader, node, Measurements.Port.PEER);
    // Do not wait for a join in a full cluster, where a learner is promoted only after a voter has
    // left.
    boolean joining =
        cluster.voters() < context.size()
            && (cluster.members().stream().anyMatch(Member::learner)
                || (connected
                    && checkup.nodes().stream()
                        .anyMatch(n -> n.member().isEmpty() && n.stance() == Stance.ACTIVE)));
    return joining ? "another node to finish joining" : "";
  }
}
