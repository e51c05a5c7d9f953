package sh.crit.e2d.brain.internal.context;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.MachineInfo.Tenure;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Determines which nodes are staying and which are leaving, and how many voters the cluster may
 * have. A node's tenure says whether its machine is expected to keep running.
 */
public final class Tenures {
  private Tenures() {}

  public static Tenure own(RuleContext context) {
    return context.platform().tenure(context.self().gossip());
  }

  /** Returns the tenure that a node reports for its machine, or STAYING if it reports none. */
  public static Tenure of(NodeInfo node) {
    return node.machine().map(MachineInfo::tenure).orElse(Tenure.STAYING);
  }

  /** Whether a node is leaving. The cloud platform may know that before the node does. */
  public static boolean isLeaving(RuleContext context, NodeInfo node) {
    return of(node).ends()
        || node.stance().filter(Stance.LEFT::equals).isPresent()
        || context.platform().terminates(node.gossip());
  }

  public static boolean isLeaving(RuleContext context, Member member) {
    return member.isAt(context.self().peerUrl())
        ? own(context).ends() || context.state().stance() == Stance.LEFT
        : context.nodeOf(member).filter(node -> isLeaving(context, node)).isPresent();
  }

  /** Returns the other nodes that would join if the cluster needed another voter. */
  public static List<NodeInfo> spares(RuleContext context) {
    return context.clusterPeers().stream()
        .filter(p -> p.data().isAbsent() && !p.etcdRunning() && wantsMembership(context, p))
        .toList();
  }

  public static boolean wantsMembership(RuleContext context, NodeInfo node) {
    return of(node) == Tenure.STAYING
        && !isLeaving(context, node)
        && node.status() != NodeStatus.STOPPING
        && node.stance().orElse(Stance.ACTIVE) == Stance.ACTIVE;
  }

  /**
   * Returns how many voters the cluster may have at the moment. A single-member cluster may have an
   * extra voter while its member is leaving, because the replacement must be added first.
   */
  public static long allowedVoters(RuleContext context, ClusterReading cluster) {
    boolean handsOver =
        context.size() == 1
            && cluster.members().stream()
                .filter(m -> !m.learner())
                .allMatch(m -> givesUpMembership(context, m));
    return handsOver ? cluster.voters() + 1 : context.size();
  }

  /** Whether the member's node has announced that it will remove its member from the cluster. */
  public static boolean givesUpMembership(RuleContext context, Member member) {
    return member.isAt(context.self().peerUrl())
        ? givesUpMembership(context, context.state().stance(), own(context))
        : context
            .nodeOf(member)
            .filter(p -> givesUpMembership(context, p.stance().orElse(Stance.ACTIVE), of(p)))
            .isPresent();
  }

  private static boolean givesUpMembership(RuleContext context, Stance stance, Tenure tenure) {
    return stance == Stance.LEFT
        || (stance == Stance.ACTIVE && tenure.ends() && !context.spec().keepsVolume());
  }

  /** Keeps a node from joining or bootstrapping a cluster until the platform lists its machine. */
  public static Optional<Decision> awaitListing(RuleContext context) {
    DecisionBuilder builder = new DecisionBuilder(context, Situation.WAITS_FOR_NODES);
    return switch (own(context)) {
      case UNKNOWN ->
          Optional.of(
              builder.wait(
                  NodeStatus.STARTING,
                  "discovery has not identified this machine yet",
                  List.of(WaitingState.DISCOVERY.of("discovery to answer"))));
      case UNLISTED ->
          Optional.of(
              builder.wait(
                  "discovery does not list this machine, so this node does not join a cluster",
                  WaitingState.UNLISTED.of(context.self().gossip().host()).or(unclaimed(context))));
      default -> Optional.empty();
    };
  }

  /**
   * Returns a hint for the operator about listed machines on which no node is reachable. One of
   * them may be this machine, listed under another of its addresses.
   */
  private static String unclaimed(RuleContext context) {
    String hosts =
        context.platform().existing().stream()
            .filter(m -> m.state() == CloudMachine.State.RUNNING && !m.host().isEmpty())
            .map(CloudMachine::host)
            .filter(
                host -> context.present().stream().noneMatch(p -> p.gossip().host().equals(host)))
            .collect(Collectors.joining(" or "));
    return hosts.isEmpty() ? "" : "; if this machine is " + hosts + ", set host to that address";
  }
}
