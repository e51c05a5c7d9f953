package sh.crit.e2d.brain.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.brain.Turnover.Condition;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.FailureDetector;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.brain.internal.context.Zones;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;

/**
 * Replaces a member whose machine is gone with the best spare, which is a node that waits to join
 * (situations 5 and 16). These rules do not wait for healthCheckTimeout: while there is a quorum,
 * removing a member by mistake costs only one copy of the data.
 */
final class Replacement {
  /** How long a member that discovery no longer lists must be unreachable before it is replaced. */
  private static final long UNNAMED_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * How much of {@code UNNAMED_NANOS} the failure detector must have counted the member as absent.
   */
  private static final long ABSENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * How long this node waits before it joins, so that a spare in a zone with fewer voters can join
   * first.
   */
  private static final Duration PRECEDENCE = Duration.ofSeconds(15);

  private Replacement() {}

  /** Records which members discovery lists, and whether the cluster needs this node. */
  static RuleContext update(RuleContext context) {
    if (context.cluster().isEmpty()) {
      return context
          .withCondition(Condition.VACANCY, false)
          .withCondition(Condition.STANDING_BY, awaitsMoreMachines(context));
    }
    ClusterReading cluster = context.cluster().get();
    Turnover before = context.memory().turnover();
    List<Long> named =
        cluster.members().stream()
            .filter(m ->
                before.named().contains(m.id())
                    || context.nodeOf(m).filter(p -> isNamed(context, p.gossip())).isPresent())
            .map(Member::id)
            .toList();
    boolean spare =
        context.data().isAbsent()
            && cluster.members().stream()
                .noneMatch(m ->
                    m.learner()
                        || m.isAt(context.self().peerUrl())
                        || FailureDetector.isAbsent(context, m));
    boolean vacant = cluster.voters() < Tenures.allowedVoters(context, cluster);
    return context
        .with(context.memory().withTurnover(new Turnover(before.since(), named)))
        .withCondition(Condition.VACANCY, spare && vacant)
        .withCondition(Condition.STANDING_BY, !vacant && standsBy(context, cluster));
  }

  /**
   * Whether this node is an idle spare. If two spares were added at once, one stays a learner,
   * which also counts as a spare.
   */
  private static boolean standsBy(RuleContext context, ClusterReading cluster) {
    return (context.data().isAbsent() || context.etcd().running())
        && cluster.members().stream()
            .filter(m -> !m.learner())
            .noneMatch(m ->
                m.isAt(context.self().peerUrl())
                    || FailureDetector.isAbsent(context, m)
                    || Tenures.isLeaving(context, m));
  }

  /**
   * Whether this node has no data, and is waiting for more machines. It then counts as an idle
   * spare, because an auto scaling group may replace the next dead machine only after this one is
   * in service. A node that reaches no surviving member does not count: it may just be
   * misconfigured, and must keep the group from replacing more machines.
   */
  private static boolean awaitsMoreMachines(RuleContext context) {
    return context.data().isAbsent()
        && context.withoutQuorumNanos() > 2 * UNNAMED_NANOS
        && context.clusterPeers().size() + 1 < context.size()
        && context.clusterPeers().stream().anyMatch(p -> p.data().isIntact())
        && context.clusterPeers().stream().noneMatch(p -> p.status() == NodeStatus.RUNNING);
  }

  /** Removes a member whose machine is gone. Only the leader's node does this. */
  static Optional<Decision> removeGone(
      RuleContext context, ClusterReading cluster, NodeStatus status) {
    if (!FailureDetector.leads(context, cluster)
        || context.spec().keepsVolume()
        || !context.readingIsAfterLastStep()) {
      return Optional.empty();
    }
    List<Member> unreachable =
        cluster.members().stream()
            .filter(
                m -> FailureDetector.isUnreachable(context, m, context.spec().presence().toNanos()))
            .toList();
    if (cluster.voters() - unreachable.stream().filter(m -> !m.learner()).count()
        < ClusterSpec.quorum(cluster.voters())) {
      return Optional.empty();
    }
    return unreachable.stream()
        .flatMap(m ->
            whyGone(context, cluster, m)
                .map(why ->
                    new DecisionBuilder(
                            context, m.learner() ? Situation.STALLED_LEARNER : Situation.DEAD_VOTER)
                        .step(
                            status,
                            "member " + MemberCleanup.label(m) + why,
                            new Step.RemoveGone(cluster, m)))
                .stream())
        .findFirst();
  }

  private static Optional<String> whyGone(
      RuleContext context, ClusterReading cluster, Member member) {
    if (context.goneMachines().has(member)) {
      return Optional.of(" is unreachable, and its machine is terminated");
    }
    List<HostPort> spares =
        Stream.concat(
                Tenures.spares(context).stream().map(NodeInfo::gossip),
                Stream.of(context.self().gossip()).filter(any -> context.data().isAbsent()))
            .toList();
    // Require that discovery has listed the member before, or lists a spare. Otherwise it may be a
    // list of a few seed peers, and a member's absence from such a list proves nothing.
    boolean wasNamed = context.memory().turnover().named().contains(member.id());
    boolean replaced =
        spares.stream().anyMatch(spare -> wasNamed || isNamed(context, spare))
            && (member.learner() || cluster.voters() > ClusterSpec.quorum(context.size()))
            && isLongUnreachable(context, member)
            && isDroppedByDiscovery(context, cluster, member);
    return replaced
        ? Optional.of(
            " is unreachable, its machine is no longer in service, and a spare is available")
        : Optional.empty();
  }

  private static boolean isLongUnreachable(RuleContext context, Member member) {
    long now = context.nowNanos();
    return now - context.memory().memberFailures().absentSince().getOrDefault(member.id(), now)
            >= ABSENT_NANOS
        && now - context.memory().startedNanos() > UNNAMED_NANOS
        && FailureDetector.isUnreachable(context, member, UNNAMED_NANOS)
        && sightings(context, member).allMatch(s -> now - s.lastSeenNanos() > UNNAMED_NANOS);
  }

  /**
   * Whether discovery has stopped listing the member. A discovery result without any live member
   * proves nothing. A terminating machine counts as unlisted, because it may stay listed until its
   * lifecycle hook times out.
   */
  private static boolean isDroppedByDiscovery(
      RuleContext context, ClusterReading cluster, Member member) {
    List<HostPort> named =
        context
            .seen()
            .peers()
            .discovered()
            .within(UNNAMED_NANOS, context.nowNanos())
            .value()
            .orElse(List.of());
    if (cluster.members().stream()
            .flatMap(m -> context.nodeOf(m).stream())
            .noneMatch(p -> named.contains(p.gossip()))
        && !(context.data().isIntact() && named.contains(context.self().gossip()))) {
      return false;
    }
    List<HostPort> its = sightings(context, member).map(s -> s.info().gossip()).toList();
    // If the member's node was never reachable, it may be at any address that does not answer.
    return its.isEmpty()
        ? named.stream()
            .allMatch(a ->
                a.equals(context.self().gossip())
                    || context.present().stream().anyMatch(p -> p.gossip().equals(a)))
        : its.stream().noneMatch(a -> named.contains(a) && !context.platform().terminates(a));
  }

  private static Stream<PeerSighting> sightings(RuleContext context, Member member) {
    return context.seen().peers().sightings().stream()
        .filter(s -> member.isAt(s.info().peerUrl()) || s.info().data().memberId() == member.id());
  }

  private static boolean isNamed(RuleContext context, HostPort gossip) {
    return context.seen().peers().discovered().value().orElse(List.of()).contains(gossip);
  }

  /**
   * Returns the spare that should fill a vacancy instead of this node, because its zone has fewer
   * voters.
   */
  static Optional<String> betterSpare(RuleContext context, ClusterReading cluster) {
    if (context.hasHeld(Condition.VACANCY, PRECEDENCE)) {
      return Optional.empty();
    }
    Zones zones = new Zones(context);
    long here = zones.voters(cluster, zones.at(context.self().peerUrl()));
    return Tenures.spares(context).stream()
        .filter(p ->
            p.status() != NodeStatus.REFUSED && zones.voters(cluster, zones.at(p.peerUrl())) < here)
        .map(NodeInfo::name)
        .findFirst();
  }
}
