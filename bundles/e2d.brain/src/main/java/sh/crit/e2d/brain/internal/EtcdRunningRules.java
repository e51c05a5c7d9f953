package sh.crit.e2d.brain.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.bootstrap.BootstrapFromBackup;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.DuplicateMembers;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.brain.internal.healing.Healing;
import sh.crit.e2d.brain.internal.recovery.AbandonedCopies;
import sh.crit.e2d.brain.internal.recovery.AddressChange;
import sh.crit.e2d.brain.internal.recovery.DivergedClusters;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** Rules while the local etcd runs. Usually nothing is to be done, except to promote a learner. */
final class EtcdRunningRules {
  private EtcdRunningRules() {}

  static Decision decide(RuleContext context) {
    return context
        .cluster()
        .map(cluster -> withQuorum(context, cluster))
        .orElseGet(() -> NoQuorumRules.decide(context));
  }

  private static Decision withQuorum(RuleContext context, ClusterReading cluster) {
    DataDescriptor data = context.data();
    if (data.isIntact() && data.clusterId() != cluster.clusterId()) {
      return NoQuorumRules.undoEarlyStart(context)
          .orElseGet(
              () -> DivergedClusters.refuseOther(context, data.clusterId(), cluster.clusterId()));
    }
    Optional<Member> me =
        data.isIntact()
            ? cluster.member(data.memberId())
            : cluster.members().stream().filter(m -> m.isAt(context.self().peerUrl())).findFirst();
    if (me.isEmpty()) {
      return unlisted(context);
    }
    return me.get().learner()
        ? learner(context, cluster, me.get())
        : running(context, cluster, me.get());
  }

  /**
   * Handles a running etcd whose member the cluster does not list. Usually etcd learns from the
   * other members that it was removed, and exits. But if its log is empty, it knows no members and
   * would wait forever.
   */
  private static Decision unlisted(RuleContext context) {
    String reason = "the cluster does not list this member";
    long runs = context.nowNanos() - context.etcd().process().sinceNanos();
    // Stop etcd if it will not exit on its own: its log is empty (so it has acknowledged nothing),
    // the others recovered the cluster without it and will never notify it, or it has run for
    // longer than the timeout.
    boolean unaware =
        context.data().index() == 0
            || AbandonedCopies.byOthers(context).isPresent()
            || runs > context.spec().healthTimeout().toNanos();
    return unaware && context.data().isIntact() && context.readingIsAfterLastStep()
        ? new DecisionBuilder(context, Situation.REMOVED)
            .step(
                NodeStatus.DEGRADED,
                reason + ", and etcd does not detect that",
                new Step.Halt(context.self().clientUrl()))
        : new DecisionBuilder(context, Situation.REMOVED)
            .wait(
                NodeStatus.DEGRADED,
                reason,
                List.of(WaitingState.MOMENT.of("etcd to detect that it was removed")));
  }

  private static Decision running(RuleContext context, ClusterReading cluster, Member me) {
    Optional<Decision> moved = AddressChange.announce(context, cluster, me);
    if (moved.isPresent()) {
      return moved.get();
    }
    if (!cluster.endpoint().equals(context.self().clientUrl())) {
      return notServing(context);
    }
    String voting = "voting member of cluster " + HexId.format(cluster.clusterId());
    List<String> others = new ArrayList<>(others(context, cluster));
    others.addAll(DivergedClusters.runningApart(context, cluster));
    List<String> duplicates = DuplicateMembers.lines(context);
    if (others.isEmpty() && !duplicates.isEmpty()) {
      return new DecisionBuilder(context, Situation.CONTRADICTION)
          .contest(voting + ", but another node has the same data", duplicates);
    }
    if (!others.isEmpty()) {
      others.addAll(duplicates);
      boolean unrivalled = duplicates.isEmpty() && isUnrivalled(context, cluster);
      return upkeep(context, cluster)
          .filter(decision -> unrivalled && decision.step().isPresent())
          .filter(any -> StoreOwners.isOwner(context))
          .orElseGet(() ->
              new DecisionBuilder(context, Situation.TWO_CLUSTERS)
                  .contest(
                      unrivalled
                          ? NodeStatus.OLDER_CLUSTER_STOPPED
                          : voting + ", but another cluster exists",
                      others));
    }
    return upkeep(context, cluster)
        .orElseGet(() -> new DecisionBuilder(context, Situation.NONE).goal(voting));
  }

  private static Optional<Decision> upkeep(RuleContext context, ClusterReading cluster) {
    return BootstrapFromBackup.mark(context, cluster)
        .or(() -> Replacement.removeGone(context, cluster, NodeStatus.RUNNING))
        .or(() -> MemberCleanup.decide(context, cluster));
  }

  /**
   * Waits for a local etcd that does not serve. The decision's reason contains no measured values,
   * because it is logged whenever it changes.
   */
  private static Decision notServing(RuleContext context) {
    Optional<String> cause = whyNotServing(context.checkup().self());
    return new DecisionBuilder(context, Situation.NO_QUORUM)
        .wait(
            NodeStatus.DEGRADED,
            "the cluster has a quorum, but the local etcd "
                + cause.orElse("is not connected to it"),
            List.of(
                WaitingState.SICKNESS.of(
                    cause.isPresent()
                        ? "the local etcd to answer again"
                        : "the local etcd to catch up or to reach its peers")));
  }

  private static Optional<String> whyNotServing(MeasuredNode self) {
    Measurements.Progress progress = self.measurements().progress();
    if (progress.reachedFileLimit() > 0) {
      return Optional.of("is at its limit of open files");
    }
    if (self.isLoading()) {
      return Optional.of("is still loading its data");
    }
    return Optional.of("does not serve").filter(any -> self.onlyVotes());
  }

  /** Returns the peers that are configured for this cluster, but hold data of another cluster. */
  private static Stream<NodeInfo> strangers(RuleContext context, ClusterReading cluster) {
    return context.clusterPeers().stream()
        .filter(p -> p.data().isIntact() && p.data().clusterId() != cluster.clusterId());
  }

  /**
   * Whether clients should use this cluster although another cluster's data exists. They should if
   * that data is not in use and has a lower revision. A cluster that was bootstrapped empty by
   * mistake has a lower revision than the right one, and a restored cluster has a higher revision
   * than its predecessor.
   */
  private static boolean isUnrivalled(RuleContext context, ClusterReading cluster) {
    return DivergedClusters.runningApart(context, cluster).isEmpty()
        && strangers(context, cluster)
            .allMatch(p -> !p.etcdRunning() && p.data().revision() < context.data().revision());
  }

  private static List<String> others(RuleContext context, ClusterReading cluster) {
    return strangers(context, cluster)
        .map(p ->
            "node "
                + p.name()
                + " at "
                + p.gossip()
                + " holds data of cluster "
                + HexId.format(p.data().clusterId())
                + "; decide which one is right, stop the other and move its data away")
        .toList();
  }

  private static Decision learner(RuleContext context, ClusterReading cluster, Member me) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.JOINS);
    if (AbandonedCopies.byOthers(context).isPresent()) {
      return builder.wait(
          NodeStatus.LEARNER,
          "the cluster was recovered without this learner",
          List.of(
              WaitingState.OTHER_NODE.of(
                  "the leader's node to remove it, so that it can join again")));
    }
    // Handle a changed address even if no voter is needed, because the leader's node looks for a
    // learner only at its listed address.
    Optional<Decision> moved = AddressChange.haltLearner(context, me);
    if (moved.isPresent() && context.readingIsAfterLastStep()) {
      return moved.get();
    }
    if (cluster.voters() >= Tenures.allowedVoters(context, cluster)) {
      return builder.wait(
          NodeStatus.LEARNER,
          "the cluster already has "
              + HumanText.count(context.size(), "voter")
              + "; this node stays a learner",
          List.of(WaitingState.SPARE.of("a voter to leave")));
    }
    if (!context.readingIsAfterLastStep()) {
      return builder.wait(
          NodeStatus.LEARNER,
          "learner, catching up",
          List.of(WaitingState.MOMENT.of("an up-to-date member list")));
    }
    if (context.checkup().isLeaderDisputed(cluster)) {
      return builder.wait(
          NodeStatus.LEARNER,
          "the members' data differs",
          List.of(WaitingState.SICKNESS.of(Healing.UNDISPUTED_LEADER)));
    }
    return builder.step(
        NodeStatus.LEARNER, "learner, catching up", new Step.Promote(cluster, me.id()));
  }
}
