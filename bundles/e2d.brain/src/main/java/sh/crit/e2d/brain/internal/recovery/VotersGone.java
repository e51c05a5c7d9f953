package sh.crit.e2d.brain.internal.recovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover.Condition;
import sh.crit.e2d.brain.internal.bootstrap.LeftOutNodes;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Ends the wait of a node for a cluster whose voters' machines are all gone (situation 28 in the
 * manual). This applies to a learner, from whose data no cluster can be recovered, and to a node
 * that the cluster had removed. The node then takes part in a restore. It remembers that it had
 * data, so it bootstraps no empty cluster.
 */
public final class VotersGone {
  private static final Duration CERTAIN = Duration.ofSeconds(12);
  private static final String REASON = "voters-gone";

  private VotersGone() {}

  /**
   * Records since when the machines of a majority of the voters, and those of all other nodes with
   * data, have been gone.
   */
  public static RuleContext update(RuleContext context) {
    boolean down = context.cluster().isEmpty();
    return context
        .withCondition(Condition.MAJORITY_GONE, down && isMajorityGone(context))
        .withCondition(Condition.ORPHANED, down && isOrphaned(context));
  }

  private static boolean isMajorityGone(RuleContext context) {
    if (context.data().state() == DataDescriptor.State.UNKNOWN) {
      return context.memory().turnover().holds(Condition.MAJORITY_GONE);
    }
    return isMajorityGone(context, context.data());
  }

  static boolean isMajorityGone(RuleContext context, DataDescriptor data) {
    List<Member> voters = data.members().stream().filter(m -> !m.learner()).toList();
    return !voters.isEmpty()
        && voters.stream().filter(m -> !context.goneMachines().has(m)).count()
            < ClusterSpec.quorum(voters.size());
  }

  private static boolean isOrphaned(RuleContext context) {
    return (context.gone().stream().anyMatch(p -> p.data().isIntact()) || areOwnVotersGone(context))
        && Stream.concat(context.present().stream(), context.unreachable().stream())
            .allMatch(p -> p.data().isAbsent() && !p.etcdRunning())
        && NoClusterRules.unseen(context).isEmpty();
  }

  /**
   * Whether this node is a learner and all voters of its cluster are gone, according to the saved
   * record of their machines. That record is needed because a restarted learner knows nothing about
   * the voters from gossip.
   */
  private static boolean areOwnVotersGone(RuleContext context) {
    return isOfLearner(context.data())
        && context.data().members().stream()
            .allMatch(m -> m.learner() || context.goneMachines().has(m))
        && context.goneMachines().doubts().isEmpty()
        && !context.goneMachines().awaitsVolumes();
  }

  /** Whether the data lists its own member as a learner, so that no recovery can use it. */
  public static boolean isOfLearner(DataDescriptor data) {
    return data.members().stream().anyMatch(m -> m.id() == data.memberId() && m.learner());
  }

  /** Returns the next step; empty if these rules do not apply to this node. */
  public static Optional<Decision> decide(RuleContext context) {
    if (startsInVain(context)) {
      return Optional.of(
          new DecisionBuilder(context, Situation.MAJORITY_LOST)
              .step(
                  NodeStatus.DEGRADED,
                  "too many voters have lost their machines, so etcd cannot finish starting",
                  new Step.Halt(context.self().clientUrl())));
    }
    return (context.hasHeld(Condition.ORPHANED, CERTAIN) || hasJustMadeWay(context))
            && context.hasStore()
        ? step(context)
            .map(step ->
                new DecisionBuilder(context, Situation.VOTERS_GONE)
                    .step(NodeStatus.WAITING, "the machines of all voters are gone", step))
        : Optional.empty();
  }

  /**
   * Whether this node has just moved its data aside because the voters are gone. The evidence that
   * they are gone may have been moved aside with the data, so it cannot be checked again.
   */
  private static boolean hasJustMadeWay(RuleContext context) {
    return context.data().isAbsent()
        && context
            .seen()
            .lastStep()
            .filter(r -> r.step() instanceof Step.MoveAside aside && aside.reason().equals(REASON))
            .isPresent();
  }

  /**
   * Whether etcd is stuck in its startup because a majority of the machines is gone. Such an etcd
   * must be stopped: it reports nothing about its data, and a recovery waits until all data is
   * known.
   */
  private static boolean startsInVain(RuleContext context) {
    return context.etcd().running()
        && context.data().state() == DataDescriptor.State.UNKNOWN
        && context.cluster().isEmpty()
        && context.withoutQuorumNanos() > CERTAIN.toNanos()
        && context.clusterPeers().stream()
            .map(NodeInfo::data)
            .filter(data ->
                data.members().stream()
                        .anyMatch(m -> m.isAt(context.self().peerUrl()) && !m.started())
                    || context.memory().joining().isPresent())
            .anyMatch(data -> isMajorityGone(context, data));
  }

  private static Optional<Step> step(RuleContext context) {
    DataDescriptor data = context.data();
    boolean votes =
        data.members().stream().anyMatch(m -> m.id() == data.memberId() && !m.learner());
    if (context.etcd().running()) {
      boolean learns = data.members().isEmpty() ? context.memory().joining().isPresent() : !votes;
      return learns ? Optional.of(new Step.Halt(context.self().clientUrl())) : Optional.empty();
    }
    if (data.isIntact() && !votes && !data.members().isEmpty()) {
      return Optional.of(
          context.memory().turnover().holds(Condition.STORED)
              ? new Step.MoveAside(REASON, data.clusterId())
              : new Step.StoreRemains());
    }
    long removedBy = context.state().removedBy();
    return data.isAbsent() && LeftOutNodes.isRemoved(context, removedBy)
        ? Optional.of(new Step.GiveUpCluster(removedBy))
        : Optional.empty();
  }
}
