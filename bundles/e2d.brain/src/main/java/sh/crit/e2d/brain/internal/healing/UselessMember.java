package sh.crit.e2d.brain.internal.healing;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Removes a voter that is reachable but serves no clients, so that a spare node can join in its
 * place (situation 25 in the manual). Only the leader's node does this.
 *
 * <p>A voter is removed only if a healthy spare is waiting and a read through the voter fails. A
 * voter that is behind for no known cause may be receiving a snapshot, so it gets the bootstrap
 * timeout instead of the health check timeout.
 */
public final class UselessMember {
  /** The minimum wait before a hung member is removed, so that a restart is tried first. */
  private static final long HUNG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How long a node that was unhealthy lets a spare join in its place. */
  private static final long YIELD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private UselessMember() {}

  /**
   * Whether the member serves no clients. A crash loop is considered only while etcd is down,
   * because a running etcd may have been fixed, and may be loading its data or serving.
   */
  private static boolean isUseless(Checkup checkup, MeasuredNode node) {
    return node.isStalled()
        || node.isBehind()
        || (node.isInCrashLoop() && !node.running())
        || checkup.isHung(node)
        || (!node.answers() && !node.measurements().disk().failure().isEmpty());
  }

  /**
   * Returns since when each voter has served no clients. A restart does not reset the time, unless
   * the member serves afterwards.
   */
  static Map<Long, Long> since(RuleContext context, Map<Long, Long> before) {
    if (context.cluster().filter(c -> FailureDetector.leads(context, c)).isEmpty()) {
      return Map.of();
    }
    Checkup checkup = context.checkup();
    Map<Long, Long> since = new TreeMap<>();
    for (MeasuredNode node : checkup.nodes()) {
      boolean serves =
          node.answers() && node.measurements().progress().served() && !node.isInCrashLoop();
      if (node.isVoter()
          && !node.is(checkup.self())
          && (isUseless(checkup, node) || (before.containsKey(node.id()) && !serves))) {
        since.put(node.id(), before.getOrDefault(node.id(), context.nowNanos()));
      }
    }
    return Collections.unmodifiableMap(since);
  }

  static Optional<Healing.Treatment> treat(RuleContext context, ClusterReading cluster) {
    Checkup checkup = context.checkup();
    return context.memory().healthHistory().uselessSince().keySet().stream()
        .flatMap(id -> checkup.node(id).stream())
        .filter(node ->
            isUseless(checkup, node)
                && node.stance() == Stance.ACTIVE
                && isOverdue(context, node)
                && spare(context).isPresent())
        .findFirst()
        .map(node ->
            new Healing.Treatment(
                Situation.USELESS_MEMBER,
                checkup.impairment(node).orElseThrow(),
                new Step.RemoveUseless(cluster, node.member().orElseThrow()),
                Healing.obstacleToRemoval(context, cluster, node)));
  }

  /**
   * Whether the member has served no clients for too long. A member that is behind for no known
   * cause gets as much time as a learner. It may be receiving a snapshot, which a spare would have
   * to receive too.
   */
  private static boolean isOverdue(RuleContext context, MeasuredNode node) {
    long least =
        switch (context.checkup().impairment(node).orElseThrow().cause()) {
          case HUNG -> HUNG_NANOS;
          case BEHIND -> context.spec().bootstrapTimeout().toNanos();
          default -> 0;
        };
    return context.nowNanos() - context.memory().healthHistory().uselessSince().get(node.id())
        > Math.max(least, context.spec().healthTimeout().toNanos());
  }

  /** Returns the name of another node that is healthy and waiting to join. */
  private static Optional<String> spare(RuleContext context) {
    Checkup checkup = context.checkup();
    List<String> waiting =
        Tenures.spares(context).stream()
            .filter(p -> p.status() == NodeStatus.WAITING || p.status() == NodeStatus.JOINING)
            .map(NodeInfo::name)
            .toList();
    return checkup.nodes().stream()
        .filter(n ->
            n.member().isEmpty() && n.stance() == Stance.ACTIVE && checkup.impairment(n).isEmpty())
        .map(MeasuredNode::name)
        .filter(waiting::contains)
        .findFirst();
  }

  /**
   * Returns the spare that should join instead, if this node was recently unhealthy and has been
   * removed.
   */
  public static Optional<String> preferredSpare(RuleContext context) {
    boolean wasUnhealthy =
        context.memory().healthHistory().probation().unhealthyNanos()
            > context.nowNanos() - YIELD_NANOS;
    return wasUnhealthy && context.state().removedBy() != 0 ? spare(context) : Optional.empty();
  }
}
