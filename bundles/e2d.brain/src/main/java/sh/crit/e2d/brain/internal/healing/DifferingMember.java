package sh.crit.e2d.brain.internal.healing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.context.Checkup;
import sh.crit.e2d.brain.internal.context.MeasuredNode;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Removes the local member from the cluster when its data differs from the majority's (situation 26
 * in the manual). The rules for a removed member then move the data aside, and the node joins
 * again. Only this node's own comparison of the data is trusted, because membership never changes
 * on gossip alone.
 *
 * <p>The member stays for as long as the quorum needs it, or another node is joining. If a spare
 * node is waiting, the spare joins instead of this node.
 */
final class DifferingMember {
  private DifferingMember() {}

  static Optional<Healing.Treatment> treat(RuleContext context, ClusterReading cluster) {
    MeasuredNode self = context.checkup().self();
    return context
        .checkup()
        .versions()
        .differing(self, List.of(self))
        .filter(differs -> context.data().isOf(cluster.clusterId(), self.id()))
        .map(differs -> treatment(context, cluster, differs));
  }

  /**
   * Returns the step that removes this member, or first transfers the leadership. The leader must
   * have the majority's data before the removal, because a new member copies its data from the
   * leader.
   */
  private static Healing.Treatment treatment(
      RuleContext context, ClusterReading cluster, HealthProblem differs) {
    Checkup checkup = context.checkup();
    MeasuredNode self = checkup.self();
    List<Member> majority = checkup.versions().majority(self);
    Optional<Member> successor =
        majority.stream()
            .flatMap(m -> checkup.node(m.id()).stream())
            .filter(MeasuredNode::votes)
            .min(
                Comparator.comparing((MeasuredNode n) -> checkup.impairment(n).isPresent())
                    .thenComparingLong(MeasuredNode::id))
            .flatMap(MeasuredNode::member);
    String reading = context.readingIsAfterLastStep() ? "" : "an up-to-date member list";
    if (cluster.leaderId() == self.id() && successor.isPresent()) {
      return new Healing.Treatment(
          Situation.DATA_DIFFERS, differs, new Step.MoveLeader(cluster, successor.get()), reading);
    }
    String obstacle = self.isVoter() ? Healing.obstacleToRemoval(context, cluster, self) : reading;
    return new Healing.Treatment(
        Situation.DATA_DIFFERS,
        differs,
        new Step.Leave(cluster, self.member().orElseThrow()),
        majority.stream().anyMatch(m -> m.id() == cluster.leaderId())
            ? obstacle
            : Healing.UNDISPUTED_LEADER);
  }
}
