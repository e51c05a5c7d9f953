package sh.crit.e2d.brain.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.brain.internal.context.Zones;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Maintains a cluster that has a quorum. Only the leader's node does this. It removes dead members,
 * learners that do not catch up, and voters beyond the configured size (situations 16, 17, 20). It
 * makes one change at a time, and always keeps at least as many voters as a quorum of the
 * configured size.
 */
final class MemberCleanup {
  /** Matches the peer URL of a StatefulSet's pod: pod name with ordinal, Service and namespace. */
  private static final Pattern POD =
      Pattern.compile("https?://[^.]+-[0-9]\\.[^.]+\\.[^.]+\\.svc[.:].*");

  private MemberCleanup() {}

  /**
   * Returns the next membership change. Empty unless this is the leader's node and a change is
   * needed.
   */
  static Optional<Decision> decide(RuleContext context, ClusterReading cluster) {
    if (!FailureDetector.leads(context, cluster) || !context.readingIsAfterLastStep()) {
      return Optional.empty();
    }
    Optional<Member> learner = cluster.members().stream().filter(Member::learner).findFirst();
    return learner.isPresent()
        ? abandonedLearner(context, cluster, learner.get())
            .or(() -> stalledLearner(context, cluster, learner.get()))
            .or(() -> tooMany(context, cluster))
        : deadVoter(context, cluster).or(() -> tooMany(context, cluster));
  }

  /**
   * Removes a learner that was dropped by a recovery from quorum loss, but that some versions of
   * etcd still list. Its log may extend beyond that of the recovered cluster, so it must join again
   * without its data.
   */
  private static Optional<Decision> abandonedLearner(
      RuleContext context, ClusterReading cluster, Member learner) {
    return context.recoveries().stream()
        .filter(r -> r.givenUp().contains(learner.id()))
        .findFirst()
        .map(r ->
            new DecisionBuilder(context, Situation.STALLED_LEARNER)
                .step(
                    NodeStatus.RUNNING,
                    "learner " + label(learner) + " was dropped by the recovery",
                    new Step.RemoveMember(cluster, learner, false)));
  }

  /**
   * Removes a learner that is unreachable or does not catch up. An unreachable learner gets the
   * same timeout as a dead voter. A reachable one gets bootstrapTimeout, because catching up on a
   * large database takes a long time.
   */
  private static Optional<Decision> stalledLearner(
      RuleContext context, ClusterReading cluster, Member learner) {
    Long absent = context.memory().memberFailures().absentSince().get(learner.id());
    Long learning = context.memory().memberFailures().learnerSince().get(learner.id());
    long now = context.nowNanos();
    boolean gone = absent != null && now - absent > context.spec().healthTimeout().toNanos();
    boolean stalled =
        learning != null && now - learning > context.spec().bootstrapTimeout().toNanos();
    if (!gone && !stalled) {
      return Optional.empty();
    }
    String why =
        "learner "
            + label(learner)
            + (gone ? " is gone" : " has not caught up")
            + " since "
            + HumanText.duration(Duration.ofNanos(now - (gone ? absent : learning)));
    return Optional.of(
        new DecisionBuilder(context, Situation.STALLED_LEARNER)
            .step(NodeStatus.RUNNING, why, new Step.RemoveMember(cluster, learner, gone)));
  }

  private static Optional<Decision> deadVoter(RuleContext context, ClusterReading cluster) {
    long now = context.nowNanos();
    Optional<Member> dead =
        cluster.members().stream()
            .filter(m -> context.memory().memberFailures().absentSince().containsKey(m.id()))
            .filter(m ->
                now - context.memory().memberFailures().absentSince().get(m.id())
                    > context.spec().healthTimeout().toNanos())
            .min(Comparator.comparingLong(Member::id));
    if (dead.isEmpty()) {
      return Optional.empty();
    }
    long absent = context.memory().memberFailures().absentSince().get(dead.get().id());
    String since = HumanText.duration(Duration.ofNanos(now - absent));
    String why = "member " + label(dead.get()) + " has been unreachable for " + since;
    DecisionBuilder builder = new DecisionBuilder(context, Situation.DEAD_VOTER);
    if (cluster.voters() - 1 < ClusterSpec.quorum(context.size())) {
      return Optional.of(
          builder.wait(
              NodeStatus.DEGRADED,
              why,
              List.of(
                  WaitingState.LOST_MEMBER.of(
                      "the member to come back; "
                          + HumanText.count(cluster.voters(), "voter is", "voters are")
                          + " the minimum for a cluster of "
                          + context.size()
                          + ", and no node can join while one is missing",
                      dead.get().name().isEmpty()
                          ? HexId.format(dead.get().id())
                          : dead.get().name()))));
    }
    if (healthy(context, cluster) < ClusterSpec.quorum(cluster.voters())) {
      return Optional.empty();
    }
    return Optional.of(
        builder.step(NodeStatus.RUNNING, why, new Step.RemoveMember(cluster, dead.get(), true)));
  }

  private static long healthy(RuleContext context, ClusterReading cluster) {
    return cluster.members().stream()
        .filter(m -> !m.learner())
        .filter(m -> !FailureDetector.isAbsent(context, m))
        .count();
  }

  /**
   * Removes a surplus member. The nodes of all members must be reachable and configured with the
   * smaller size, because a different size on a single node is a mistake. A learner is removed
   * first, because it would never be promoted.
   */
  private static Optional<Decision> tooMany(RuleContext context, ClusterReading cluster) {
    if (cluster.voters() <= context.size()
        || cluster.members().stream().anyMatch(m -> Tenures.givesUpMembership(context, m))) {
      return Optional.empty();
    }
    List<Awaited> undecided = disagreements(context, cluster);
    DecisionBuilder builder = new DecisionBuilder(context, Situation.SIZE_REDUCED);
    String why =
        "the cluster has "
            + cluster.voters()
            + " voters, and "
            + HumanText.count(context.size(), "is", "are")
            + " wanted";
    if (!undecided.isEmpty()) {
      return Optional.of(builder.wait(NodeStatus.RUNNING, why, undecided));
    }
    Optional<Member> heir = heirOfSurplusPod(cluster, context.size());
    if (heir.isPresent()) {
      return Optional.of(
          builder.step(NodeStatus.RUNNING, why, new Step.MoveLeader(cluster, heir.get())));
    }
    return cluster.members().stream()
        .filter(m -> m.id() != cluster.leaderId())
        .max(dispensability(context, cluster))
        .map(m -> builder.step(NodeStatus.RUNNING, why, new Step.RemoveMember(cluster, m, false)));
  }

  /**
   * Lists what prevents the cluster from shrinking. If the size is only the default, more than two
   * voters mean that the size setting was lost from the configuration, so none is removed. Exactly
   * two voters are left when a single member's handover to another node is abandoned.
   */
  private static List<Awaited> disagreements(RuleContext context, ClusterReading cluster) {
    if (context.spec().sizeUndecided() && cluster.voters() > 2) {
      long odd = cluster.voters() | 1;
      return List.of(WaitingState.SIZE.of("no member is removed without it", odd));
    }
    return cluster.members().stream()
        .filter(m -> m.id() != cluster.leaderId())
        .filter(m -> context.nodeOf(m).filter(p -> agrees(context, p)).isEmpty())
        .map(m ->
            WaitingState.CONFIGURATION.of(
                "node "
                    + label(m)
                    + " to be configured with "
                    + HumanText.count(context.size(), "member")))
        .toList();
  }

  /**
   * Orders members so that the greatest is removed first: a learner, or else a member in the zone
   * with the most voters. Zones are ignored for the pods of a StatefulSet.
   */
  private static Comparator<Member> dispensability(RuleContext context, ClusterReading cluster) {
    Zones zones = new Zones(context);
    return Comparator.comparing(Member::learner)
        .thenComparingLong(m ->
            POD.matcher(m.peerUrls().get(0)).matches() ? 0 : zones.voters(cluster, zones.of(m)))
        .thenComparing(m -> m.peerUrls().get(0));
  }

  /**
   * Returns the member that should take over the leadership if the leader's own pod is surplus. A
   * StatefulSet keeps the pods with the lowest ordinals, and the leader's node would otherwise
   * remove the member of such a pod instead of its own.
   */
  private static Optional<Member> heirOfSurplusPod(ClusterReading cluster, int size) {
    List<Member> kept =
        cluster.members().stream()
            .filter(m -> !m.learner())
            .sorted(Comparator.comparing(m -> m.peerUrls().get(0)))
            .limit(size)
            .toList();
    return cluster
        .member(cluster.leaderId())
        .filter(leader -> !kept.contains(leader) && POD.matcher(leader.peerUrls().get(0)).matches())
        .map(leader -> kept.get(0));
  }

  private static boolean agrees(RuleContext context, NodeInfo node) {
    return node.etcdRunning() && ConfigurationConflicts.between(context, node).isEmpty();
  }

  static String label(Member member) {
    String id = HexId.format(member.id());
    return member.name().isEmpty() ? id : member.name() + " (" + id + ")";
  }
}
