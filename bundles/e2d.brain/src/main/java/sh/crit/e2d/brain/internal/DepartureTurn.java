package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Decides when a member whose machine is going away may leave. Members leave one at a time, and
 * only after dead voters have been removed and replaced. A member that has no time to wait leaves
 * as soon as the quorum allows it, because it would do more harm as a dead voter. A cluster shrinks
 * to one voter only if that voter's machine is staying.
 */
final class DepartureTurn {
  private static final String SUCCESSOR = "another node to join and take over";

  private DepartureTurn() {}

  /**
   * Returns what must happen before the member may leave; empty if nothing. Requires a cluster with
   * a quorum.
   */
  static Optional<String> obstacle(RuleContext context, Member me) {
    ClusterReading cluster = context.cluster().orElseThrow();
    boolean leaves = Tenures.givesUpMembership(context, me);
    if (context.state().stance() == Stance.PAUSED) {
      return Optional.of("e2d resume, because this node is paused");
    }
    if (me.learner() || (!leaves && cluster.voters() == 1)) {
      return Optional.empty();
    }
    List<Member> others = Leaving.healthyOthers(context, cluster, me);
    if (others.stream()
            .noneMatch(m ->
                !Tenures.isLeaving(context, m)
                    && (context.platform().shuttingDown() || serves(context, m)))
        && (cluster.voters() <= 2 || !hasNewcomer(context, cluster))) {
      return Optional.of(SUCCESSOR);
    }
    if (others.size() < ClusterSpec.quorum(cluster.voters() - (leaves ? 1 : 0))) {
      return Optional.of("a quorum of other voters");
    }
    boolean hurries =
        context.platform().shuttingDown()
            || context.platform().notice() == MachineNotice.INTERRUPTION;
    if (hurries) {
      // The member with the lowest ID goes first. If all members sent their clients away at once, a
      // load balancer would have no target left.
      return others.stream().allMatch(m -> Tenures.givesUpMembership(context, m))
              && others.stream().anyMatch(m -> m.id() < me.id())
          ? Optional.of("another member to leave first")
          : Optional.empty();
    }
    if (cluster.voters() < context.size()
        && (hasNewcomer(context, cluster) || isExpected(context))) {
      return Optional.of("another node to fill the vacancy in the cluster");
    }
    return cluster.members().stream()
        .filter(m -> !m.learner() && m.id() != me.id())
        .flatMap(m -> awaited(context, me, m).stream())
        .findFirst();
  }

  private static Optional<String> awaited(RuleContext context, Member me, Member other) {
    String member = "member " + MemberCleanup.label(other);
    if (FailureDetector.isUnreachable(context, other, 2 * context.spec().presence().toNanos())) {
      return Optional.of(member + " to come back or to be removed");
    }
    MachineInfo.Tenure tenure =
        context
            .nodeOf(other)
            .filter(p -> p.stance().filter(Stance.PAUSED::equals).isEmpty())
            .map(Tenures::of)
            .orElse(MachineInfo.Tenure.STAYING);
    if (tenure == MachineInfo.Tenure.RELEASED
        || (tenure.ends()
            && other.id() < me.id()
            && !context.memory().turnover().holds(Turnover.Condition.RELEASED))) {
      return Optional.of(member + " to leave first");
    }
    return tenure.ends() || serves(context, other)
        ? Optional.empty()
        : Optional.of(member + " to serve");
  }

  private static boolean serves(RuleContext context, Member member) {
    return context
        .nodeOf(member)
        .filter(p -> p.status() != NodeStatus.RUNNING || !p.etcdRunning())
        .isEmpty();
  }

  /** Whether a node whose machine is staying is waiting to join, or is already a learner. */
  private static boolean hasNewcomer(RuleContext context, ClusterReading cluster) {
    return context.clusterPeers().stream()
        .filter(p -> Tenures.wantsMembership(context, p) && p.status() != NodeStatus.REFUSED)
        .anyMatch(
            p -> cluster.members().stream().noneMatch(m -> !m.learner() && m.isAt(p.peerUrl())));
  }

  /** Whether there may be a machine that is staying, and whose node is not reachable yet. */
  private static boolean isExpected(RuleContext context) {
    if (context.hasHeld(Turnover.Condition.NOTICE, context.spec().healthTimeout())) {
      return false;
    }
    // If the platform lists no machines, assume that an unreachable node is staying unless it has
    // announced otherwise.
    boolean unaccounted =
        context.platform().existing().isEmpty()
            && context.unreachable().stream().anyMatch(p -> !Tenures.of(p).ends());
    return unaccounted
        || context.platform().machines().value().isEmpty()
        || context.goneMachines().unseen().stream()
            .filter(m ->
                m.state() == CloudMachine.State.STARTING || m.state() == CloudMachine.State.RUNNING)
            .anyMatch(m ->
                context.unreachable().stream()
                    .noneMatch(p -> p.gossip().host().equals(m.host()) && Tenures.of(p).ends()));
  }

  /** Whether no node remains that could take over the data. */
  static boolean allGo(RuleContext context) {
    boolean voterStays =
        context.cluster().stream()
            .flatMap(c -> c.members().stream())
            .anyMatch(m ->
                !m.learner()
                    && !Tenures.isLeaving(context, m)
                    && !FailureDetector.isAbsent(context, m));
    // No node can join without a quorum, but empty nodes can restore what this node backs up.
    boolean closed =
        context.hasStore()
            && context.withoutQuorumNanos() > 2 * context.spec().presence().toNanos();
    return !voterStays
        && !isExpected(context)
        && context.nowNanos() - context.memory().startedNanos()
            > context.spec().presence().toNanos()
        && context.clusterPeers().stream()
            .allMatch(p ->
                Tenures.isLeaving(context, p)
                    || (p.data().isAbsent()
                        && (closed || Tenures.of(p) == MachineInfo.Tenure.UNLISTED)));
  }
}
