package sh.crit.e2d.brain.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.MemberElsewhere;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.recovery.DivergedClusters;
import sh.crit.e2d.brain.internal.recovery.Recovery;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Rules for local data that etcd cannot use (situation 8). If the cluster has a quorum, it does not
 * need the data: this node removes its member, moves the data aside, and joins as a new member.
 * Without a quorum the data stays where it is, because some of it may be needed.
 */
final class CorruptData {
  private CorruptData() {}

  static Decision decide(RuleContext context, String detail) {
    return context
        .cluster()
        .map(cluster -> besideCluster(context, cluster, detail))
        .orElseGet(() -> alone(context, detail));
  }

  private static Decision alone(RuleContext context, String detail) {
    Optional<Decision> recovery = Recovery.decide(context);
    if (recovery.isPresent()) {
      return recovery.get();
    }
    List<String> refused =
        List.of("this node does not start etcd, because its data is damaged: " + detail);
    String reason = "the data directory is corrupt";
    return context.size() == 1
        ? new DecisionBuilder(context, Situation.CORRUPT_DATA)
            .refuse(reason, refused, WaitingState.DAMAGED_DATA.of())
        : new DecisionBuilder(context, Situation.CORRUPT_DATA)
            .hold(
                reason,
                refused,
                WaitingState.QUORUM.of(
                    "a quorum of its cluster, so that this node can join again"));
  }

  private static Decision besideCluster(
      RuleContext context, ClusterReading cluster, String detail) {
    DataDescriptor data = context.data();
    if (data.clusterId() != 0 && data.clusterId() != cluster.clusterId()) {
      return DivergedClusters.refuseOther(context, data.clusterId(), cluster.clusterId());
    }
    Optional<Decision> previous = Joining.removePreviousSelf(context, cluster);
    if (previous.isPresent()) {
      return previous.get();
    }
    List<String> refusals = Joining.refusals(context, cluster);
    if (!refusals.isEmpty()) {
      return new DecisionBuilder(context, Situation.CONTRADICTION)
          .refuse("this node's configuration conflicts with the running cluster", refusals);
    }
    DecisionBuilder builder = new DecisionBuilder(context, Situation.CORRUPT_DATA);
    if (!context.readingIsAfterLastStep()) {
      return builder.wait(
          NodeStatus.JOINING,
          "the data directory is corrupt",
          List.of(WaitingState.MOMENT.of("an up-to-date member list")));
    }
    Optional<Member> listed =
        cluster.members().stream()
            .filter(m -> m.id() == data.memberId() || isHere(context, m))
            .findFirst();
    if (listed.isEmpty()) {
      return builder.step(
          NodeStatus.JOINING,
          "the data directory is corrupt, and the cluster has removed this member: " + detail,
          new Step.MoveAside("corrupt", cluster.clusterId()));
    }
    return leave(context, cluster, listed.get(), detail);
  }

  private static boolean isHere(RuleContext context, Member member) {
    return member.isAt(context.self().peerUrl());
  }

  private static Decision leave(
      RuleContext context, ClusterReading cluster, Member listed, String detail) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.CORRUPT_DATA);
    if (listed.id() == cluster.leaderId()) {
      return builder.wait(
          NodeStatus.WAITING,
          "the data directory is corrupt, but the cluster's leader has this node's peer URL",
          List.of(
              WaitingState.SHARED_ADDRESS.of("another leader, or another address for this node")));
    }
    Optional<Awaited> alive = MemberElsewhere.reasonToWait(context, cluster, listed);
    if (alive.isPresent()) {
      return builder.wait(
          "the data directory is corrupt, and its member runs on another node", alive.get());
    }
    String reason = "the data directory of member " + HexId.format(listed.id()) + " is corrupt: ";
    return builder.step(NodeStatus.JOINING, reason + detail, new Step.RemoveStale(cluster, listed));
  }
}
