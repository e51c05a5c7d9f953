package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.brain.internal.recovery.AddressChange;
import sh.crit.e2d.brain.internal.recovery.DataMembers;
import sh.crit.e2d.brain.internal.recovery.Recovery;
import sh.crit.e2d.brain.internal.recovery.VotersGone;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** Rules for a node whose etcd runs, but that cannot read the cluster with a quorum. */
final class NoQuorumRules {
  /** An etcd that was started this recently is still starting, not failing. */
  private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The maximum expected time between the boots of a cluster's machines. */
  private static final long BOOTING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Pattern LATE =
      Pattern.compile("no answer in time|timed out|deadline exceeded|is outdated");

  private NoQuorumRules() {}

  static Decision decide(RuleContext context) {
    if (context.lockout().isPresent()) {
      return new DecisionBuilder(context, Situation.NO_QUORUM)
          .wait(
              NodeStatus.DEGRADED,
              context.seen().isPasswordRefusedHere()
                  ? NodeStatus.PASSWORD_REFUSED
                  : "etcd denies this node access to the cluster, so e2d changes nothing",
              List.of(WaitingState.LOCKED_OUT.of(context.lockout().get())));
    }
    return Recovery.decide(context)
        .or(() -> undoEarlyStart(context))
        .or(() -> AddressChange.inspectData(context))
        .or(() -> awaitAnswer(context))
        .orElseGet(() -> awaitQuorum(context));
  }

  /**
   * Stops an etcd that e2d's launcher started before any rule ran, if that etcd has never served
   * and the rules would not have started it.
   */
  static Optional<Decision> undoEarlyStart(RuleContext context) {
    Observation.LocalEtcd etcd = context.etcd();
    if (!context.seen().peers().signs().startedFirst()
        || !etcd.isReached()
        || etcd.leaderId() != 0
        || !context.data().isIntact()) {
      return Optional.empty();
    }
    boolean minority =
        context.runsWithoutQuorumNanos() >= BOOTING_NANOS
            && !DataMembers.of(context).majorityHere();
    return StoppedMemberRules.refusal(context)
        .or(() -> StoreOwners.whileOwned(context))
        .map(Decision::reason)
        .or(() ->
            Optional.of("too few members are present with their data").filter(any -> minority))
        .map(why ->
            new DecisionBuilder(context, Situation.POWER_CYCLE)
                .step(
                    NodeStatus.DEGRADED,
                    "etcd has had no quorum since its start; " + why,
                    new Step.Halt(context.self().clientUrl())));
  }

  /**
   * Waits while the local etcd has not answered, because without an answer the node cannot know
   * that the quorum is lost.
   */
  private static Optional<Decision> awaitAnswer(RuleContext context) {
    if (context.clusterFact().isPending() || isAdoptedWithin(context, STARTING_NANOS)) {
      return Optional.of(
          new DecisionBuilder(context, Situation.NONE)
              .wait(
                  NodeStatus.STARTING,
                  "etcd is running, and e2d has not checked it yet",
                  List.of(WaitingState.MOMENT.of("etcd to answer"))));
    }
    if (isStarting(context)) {
      return Optional.empty();
    }
    DecisionBuilder builder = new DecisionBuilder(context, Situation.NO_QUORUM);
    String problem = context.clusterFact().problem();
    if (isUnreachable(context)) {
      String awaited =
          "etcd to answer (" + problem + "); if clients fail too, stop and start this node";
      return Optional.of(
          builder.wait(
              NodeStatus.DEGRADED,
              "e2d cannot reach its etcd, and leaves it running",
              List.of(WaitingState.SICKNESS.of(awaited))));
    }
    return isUnanswered(context)
        ? Optional.of(
            builder.wait(
                NodeStatus.DEGRADED,
                "etcd is running, but has not answered in time; this node changes nothing",
                List.of(WaitingState.UNANSWERED.of(problem))))
        : Optional.empty();
  }

  private static boolean isUnreachable(RuleContext context) {
    return context.data().state() == DataDescriptor.State.UNKNOWN
        && !context.etcd().isReached()
        && context.runsWithoutQuorumNanos() > context.spec().healthTimeout().toNanos();
  }

  private static boolean isStarting(RuleContext context) {
    return context.nowNanos() - context.etcd().process().sinceNanos() < STARTING_NANOS;
  }

  /**
   * Whether e2d restarted and adopted an already running etcd within the given time. Such an etcd
   * probably serves, but a busy node may need several attempts to query it and to reach its peers.
   */
  private static boolean isAdoptedWithin(RuleContext context, long nanos) {
    return context.nowNanos() - context.etcd().process().sinceNanos() < nanos
        && context.etcd().process().adopted()
        && !context.seen().peers().signs().startedFirst();
  }

  private static Decision awaitQuorum(RuleContext context) {
    boolean young = isStarting(context);
    List<String> missing = DataMembers.of(context).missing();
    Awaited waitingFor =
        young && missing.isEmpty() && context.size() == 1
            ? WaitingState.MOMENT.of("etcd to answer")
            : WaitingState.QUORUM.of(
                missing.isEmpty()
                    ? "a quorum: " + context.clusterFact().problem()
                    : "unreachable members: " + String.join(", ", missing));
    Decision waiting =
        new DecisionBuilder(context, young ? Situation.POWER_CYCLE : Situation.NO_QUORUM)
            .wait(
                young ? NodeStatus.STARTING : NodeStatus.DEGRADED,
                young
                    ? "etcd is starting"
                    : "etcd is running, but has no quorum; this node changes nothing",
                !young
                        && (!missing.isEmpty() || isLearner(context))
                        && context.withoutQuorumNanos() > context.spec().healthTimeout().toNanos()
                    ? List.of(waitingFor, remedy(context))
                    : List.of(waitingFor));
    return DecisionBuilder.alsoWaiting(
        waiting, young || missing.isEmpty() ? List.of() : context.goneMachines().doubts());
  }

  /**
   * Whether the last read timed out without proving that the quorum is lost. A timeout proves
   * nothing while a majority of the members is reachable. It also proves nothing just after a
   * restart of e2d, which may be too busy to reach its peers, unless etcd reports that it has no
   * leader.
   */
  private static boolean isUnanswered(RuleContext context) {
    boolean leaderless = context.etcd().isReached() && context.etcd().leaderId() == 0;
    return LATE.matcher(context.clusterFact().problem()).find()
        && (DataMembers.of(context).majorityHere()
            || (isAdoptedWithin(context, BOOTING_NANOS) && !leaderless))
        && !isLearner(context);
  }

  /** Returns what the operator can do about members that do not come back. */
  static Awaited remedy(RuleContext context) {
    return isLearner(context)
        ? WaitingState.RECOVERY_BY_VOTER.of()
        : WaitingState.RECOVERY.of("or, if the missing members are permanently lost");
  }

  /**
   * Whether the local member is a learner. A join in progress counts too, because an etcd that has
   * never seen a quorum does not report whether it is a learner.
   */
  private static boolean isLearner(RuleContext context) {
    return VotersGone.isOfLearner(context.data()) || context.memory().joining().isPresent();
  }
}
