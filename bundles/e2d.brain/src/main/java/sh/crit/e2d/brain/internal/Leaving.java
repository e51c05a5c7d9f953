package sh.crit.e2d.brain.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.MemberElsewhere;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Rules for a node that the operator asked to leave. The node transfers the leadership, removes its
 * member, and moves its data aside.
 */
final class Leaving {
  private Leaving() {}

  static Decision decide(RuleContext context) {
    DataDescriptor data = context.data();
    boolean running = context.etcd().running();
    if (data.isAbsent() && !running) {
      return withoutData(context);
    }
    Optional<ClusterReading> cluster = context.cluster().filter(c -> data.isOf(c.clusterId()));
    if (cluster.isEmpty()) {
      return restart(context)
          .orElseGet(() ->
              wait(context, "this node was asked to leave its cluster", missing(context, data)));
    }
    Optional<Member> me = cluster.get().member(data.memberId());
    if (me.isPresent()) {
      return leave(context, cluster.get(), me.get());
    }
    return running
        ? wait(
            context,
            "the cluster has removed this member",
            WaitingState.MOMENT.of("etcd to detect it"))
        : new DecisionBuilder(context, Situation.REMOVED)
            .step(
                NodeStatus.WAITING,
                "the cluster has removed this member",
                new Step.MoveAside(Step.MoveAside.LEFT, data.clusterId()));
  }

  /**
   * Starts a stopped etcd by the usual rules, because leaving requires a quorum, which may need
   * this member. Any other step that those rules choose is dropped, so the data is left alone.
   */
  private static Optional<Decision> restart(RuleContext context) {
    boolean member =
        context.data().isIntact()
            && !context.etcd().running()
            && context.cluster().isEmpty()
            && context.etcd().refusal().isEmpty()
            && context.state().inPlaceRestore().isEmpty();
    return member
        ? Optional.of(StoppedMemberRules.decide(context))
            .filter(d -> d.step().filter(Step.StartExisting.class::isInstance).isPresent())
        : Optional.empty();
  }

  /**
   * Handles a node without data. The cluster may still list its member, which then counts for the
   * quorum.
   */
  private static Decision withoutData(RuleContext context) {
    Optional<ClusterReading> cluster = context.cluster();
    if (cluster.isEmpty()) {
      return new DecisionBuilder(context, Situation.NONE)
          .wait(
              NodeStatus.WAITING,
              "this node has no data and was asked to leave its cluster",
              List.of(
                  WaitingState.QUORUM.of(
                      "the cluster's member list, which may still include this node"),
                  WaitingState.LEFT.of("")));
    }
    return cluster.get().members().stream()
        .filter(m -> m.isAt(context.self().peerUrl()))
        .findFirst()
        .map(listed -> leaveEmpty(context, cluster.get(), listed))
        .orElseGet(() -> wait(context, "this node has left its cluster", WaitingState.LEFT.of("")));
  }

  /**
   * Removes the member that is listed at this node's address, unless that member runs on another
   * node.
   */
  private static Decision leaveEmpty(RuleContext context, ClusterReading cluster, Member listed) {
    return MemberElsewhere.reasonToWait(context, cluster, listed)
        .map(why ->
            wait(
                context,
                "this node has left, and member "
                    + HexId.format(listed.id())
                    + ", listed at its address, runs on another node",
                why))
        .orElseGet(() -> leave(context, cluster, listed));
  }

  private static Awaited missing(RuleContext context, DataDescriptor data) {
    boolean notIts = data.isIntact() && context.cluster().isPresent();
    if (data.state() != DataDescriptor.State.CORRUPT && !notIts) {
      return WaitingState.LEFT.of("a quorum, to leave the cluster; or ");
    }
    return WaitingState.CANNOT_LEAVE.of(notIts ? "not from the running cluster" : "corrupt");
  }

  private static Decision leave(RuleContext context, ClusterReading cluster, Member me) {
    String reason = "this node was asked to leave cluster " + HexId.format(cluster.clusterId());
    if (!context.readingIsAfterLastStep()) {
      return wait(context, reason, WaitingState.MOMENT.of("an up-to-date member list"));
    }
    if (me.learner()) {
      return step(context, reason, new Step.Leave(cluster, me));
    }
    List<Member> others = healthyOthers(context, cluster, me);
    if (others.isEmpty() || others.size() < ClusterSpec.quorum(cluster.voters() - 1)) {
      return wait(
          context,
          reason,
          WaitingState.LEFT.of(
              others.size()
                  + " of the other "
                  + HumanText.count(cluster.voters() - 1, "voter is", "voters are")
                  + " present, too few for a quorum without this one; start the others, or "));
    }
    return cluster.leaderId() == me.id()
        ? step(context, reason, new Step.MoveLeader(cluster, others.get(0)))
        : step(context, reason, new Step.Leave(cluster, me));
  }

  /**
   * Returns the other voters whose etcd runs, with the best candidates for the leadership first.
   */
  static List<Member> healthyOthers(RuleContext context, ClusterReading cluster, Member me) {
    return cluster.members().stream()
        .filter(m -> !m.learner() && m.id() != me.id())
        .filter(m -> !FailureDetector.isAbsent(context, m))
        .filter(m -> context.nodeOf(m).map(NodeInfo::etcdRunning).orElse(true))
        .sorted(
            Comparator.comparing((Member m) ->
                    context
                        .checkup()
                        .node(m.id())
                        .flatMap(context.checkup()::impairment)
                        .isPresent())
                .thenComparing(m -> Tenures.isLeaving(context, m))
                .thenComparingLong(Member::id))
        .toList();
  }

  private static Decision step(RuleContext context, String reason, Step step) {
    return new DecisionBuilder(context, Situation.NONE).step(NodeStatus.DEGRADED, reason, step);
  }

  private static Decision wait(RuleContext context, String reason, Awaited what) {
    return new DecisionBuilder(context, Situation.NONE).wait(reason, what);
  }
}
