package sh.crit.e2d.brain.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover.Condition;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Rules for a node whose machine has a termination notice from the platform, and for a
 * single-member cluster whose member was asked to leave (situation 27). The node serves as usual
 * until it is {@linkplain DepartureTurn its turn}. Then it gives up the leadership, lets load
 * balancers send its clients elsewhere, and leaves. If all machines are going away, it stops etcd
 * and backs up its last writes. Only then does it let the platform terminate its machine.
 *
 * <p>None of this state is saved, so a machine that comes back without a notice takes part again.
 *
 * <p>A member leaves before its replacement joins, because the leader's node removes any member
 * beyond the configured size. Only in a single-member cluster does the replacement join first. No
 * etcd alarm is raised to block writes before the last backup, because the backup would contain
 * that alarm.
 */
final class Departure {
  /**
   * How long a member waits once it is its turn to leave. This lets nodes that leave together
   * inform each other, and lets clients reach a new voter.
   */
  private static final Duration SETTLED = Duration.ofSeconds(3);

  /** From {@link #SETTLED} until this time, the node serves but reports that it is not ready. */
  private static final Duration DRAINED = Duration.ofSeconds(7);

  /**
   * How long to wait for a replacement machine if all machines are going away. The platform needs
   * this time to list a machine that it launched when it sent the notice.
   */
  private static final Duration LAST_CALL = Duration.ofSeconds(10);

  /**
   * How long to wait for a replacement machine after an interruption notice: most of the two
   * minutes that a spot instance gets. A platform that gives less time stops the node earlier.
   */
  private static final Duration LAST_CALL_OF_INTERRUPTION = Duration.ofSeconds(75);

  /**
   * A node that is being shut down skips the remaining delays this long after the notice, because
   * it stops soon afterwards even if it is still a voter.
   */
  private static final Duration LATE = Duration.ofSeconds(25);

  private Departure() {}

  /** Records how far this node's departure has progressed. */
  static RuleContext update(RuleContext before) {
    boolean notice = Tenures.own(before).ends();
    RuleContext context = before.withCondition(Condition.NOTICE, notice);
    boolean turn =
        applies(context)
            && member(context)
                .filter(me -> DepartureTurn.obstacle(context, me).isEmpty())
                .isPresent();
    RuleContext next =
        context
            .withCondition(Condition.TURN, turn)
            .withCondition(Condition.ALL_GO, notice && DepartureTurn.allGo(context))
            .withCondition(
                Condition.STORED,
                holds(context, Condition.STORED)
                    && !context.etcd().running()
                    && !context.data().isAbsent());
    return next.withCondition(
        Condition.RELEASED, notice && (holds(next, Condition.RELEASED) || isDispensable(next)));
  }

  /** Whether these rules apply. */
  static boolean applies(RuleContext context) {
    return Tenures.own(context).ends()
        || (context.state().stance() == Stance.LEFT
            && context.size() == 1
            && member(context).isPresent());
  }

  private static boolean holds(RuleContext context, Condition condition) {
    return context.memory().turnover().holds(condition);
  }

  /**
   * Returns this node's member. Empty if the data is a clone of another machine's disk, because
   * this node must not remove that machine's member.
   */
  private static Optional<Member> member(RuleContext context) {
    DataDescriptor data = context.data();
    return context
        .cluster()
        .filter(c -> data.isOf(c.clusterId()))
        .flatMap(c -> c.member(data.memberId()))
        .filter(me -> context.etcd().running() || me.isAt(context.self().peerUrl()));
  }

  private static boolean isDispensable(RuleContext context) {
    DataDescriptor data = context.data();
    if (isEmpty(context)) {
      return context.cluster().isEmpty()
          || (context.readingIsAfterLastStep() && unusedMembership(context).isEmpty());
    }
    if (holds(context, Condition.STORED)) {
      return true;
    }
    if (holds(context, Condition.ALL_GO)) {
      return data.state() == DataDescriptor.State.CORRUPT
          || (!context.hasStore()
              && context.hasHeld(Condition.ALL_GO, context.spec().healthTimeout()));
    }
    return member(context)
        .map(me ->
            !Tenures.givesUpMembership(context, me) && context.hasHeld(Condition.TURN, DRAINED))
        .orElse(context.cluster().isPresent() && data.state() != DataDescriptor.State.UNKNOWN);
  }

  private static boolean isEmpty(RuleContext context) {
    return context.data().isAbsent() && !context.etcd().running();
  }

  /**
   * Returns the step that removes the learner that this node added for itself just before the
   * notice arrived. That learner would keep other nodes from joining.
   */
  private static Optional<Step> unusedMembership(RuleContext context) {
    return context
        .cluster()
        .filter(any -> context.readingIsAfterLastStep())
        .flatMap(c ->
            c.members().stream()
                .filter(m -> m.learner() && m.isAt(context.self().peerUrl()))
                .findFirst()
                .map(m -> new Step.Leave(c, m)));
  }

  private static Decision withoutData(RuleContext context, DecisionBuilder builder) {
    String reason = reason(context) + ", so this node does not join a cluster";
    return unusedMembership(context)
        .map(step -> builder.step(NodeStatus.WAITING, reason, step))
        .orElseGet(() -> builder.wait(reason, WaitingState.PLATFORM.of()));
  }

  /**
   * Whether it has been this member's turn for the given time, or there is no time left to wait.
   */
  private static boolean hasWaited(RuleContext context, Duration time) {
    boolean late = context.platform().shuttingDown() && context.hasHeld(Condition.NOTICE, LATE);
    return context.hasHeld(Condition.TURN, late ? Duration.ZERO : time);
  }

  static Decision decide(RuleContext context, Supplier<Decision> usual) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.MACHINE_GOES);
    if (isEmpty(context)) {
      return withoutData(context, builder);
    }
    if (holds(context, Condition.STORED)) {
      return builder.wait(
          reason(context) + ", and this node has nothing left to back up",
          WaitingState.PLATFORM.of());
    }
    boolean interrupted = context.platform().notice() == MachineNotice.INTERRUPTION;
    if (context.hasStore()
        && context.hasHeld(Condition.ALL_GO, interrupted ? LAST_CALL_OF_INTERRUPTION : LAST_CALL)) {
      return builder.step(
          NodeStatus.DEGRADED,
          reason(context) + ", and no other machine remains",
          new Step.StoreRemains());
    }
    Optional<Member> me = member(context);
    if (me.isPresent() && hasWaited(context, SETTLED)) {
      return leave(context, builder, context.cluster().orElseThrow(), me.get());
    }
    if (context
        .cluster()
        .filter(c ->
            context.data().isOf(c.clusterId()) && c.member(context.data().memberId()).isEmpty())
        .isPresent()) {
      return Leaving.decide(context);
    }
    Decision meanwhile = usual.get();
    String awaited =
        me.map(m -> DepartureTurn.obstacle(context, m).orElse("a few seconds")).orElse("a quorum");
    return meanwhile.step().isPresent()
        ? meanwhile
        : DecisionBuilder.alsoWaiting(
            meanwhile, List.of(WaitingState.DEPARTURE.of(awaited, reason(context))));
  }

  private static Decision leave(
      RuleContext context, DecisionBuilder builder, ClusterReading cluster, Member me) {
    String reason = reason(context);
    List<Member> others = Leaving.healthyOthers(context, cluster, me);
    if (others.isEmpty()) {
      return builder.wait(NodeStatus.RUNNING, reason, List.of(WaitingState.PLATFORM.of()));
    }
    if (!context.readingIsAfterLastStep() || cluster.leaderId() == 0) {
      return builder.wait(
          NodeStatus.DEGRADED,
          reason,
          List.of(WaitingState.MOMENT.of("an up-to-date member list")));
    }
    if (cluster.leaderId() == me.id()) {
      return builder.step(NodeStatus.DEGRADED, reason, new Step.MoveLeader(cluster, others.get(0)));
    }
    return hasWaited(context, DRAINED) && Tenures.givesUpMembership(context, me)
        ? builder.step(NodeStatus.DEGRADED, reason, new Step.Leave(cluster, me))
        : builder.wait(
            NodeStatus.DEGRADED,
            reason,
            List.of(WaitingState.MOMENT.of("clients to switch to the other members")));
  }

  private static String reason(RuleContext context) {
    return switch (context.platform().notice()) {
      case NONE -> "this node was asked to leave";
      case RESERVE -> "the platform keeps this machine in reserve";
      case TERMINATION, INTERRUPTION -> "the platform is about to take this machine out of service";
    };
  }
}
