package sh.crit.e2d.brain.internal.recovery;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/**
 * Detects two diverged copies of one cluster's data (situation 15 in the manual). A recovery from
 * quorum loss continues with one member's copy and abandons the others, but keeps the cluster's ID.
 * So when an abandoned copy comes back, only the member lists distinguish the two. Each copy may
 * hold acknowledged writes, so no etcd is started and no data is moved aside.
 */
public final class DivergedClusters {
  private static final String NO_COMMON_MEMBER =
      "they have no other member in common, so each may hold writes that the other does not";
  private static final String WRITES_BEYOND =
      "the cluster was recovered without one side, which holds"
          + " writes that the recovered cluster lacks";

  private DivergedClusters() {}

  /**
   * Refuses to start etcd if the local data and a cluster with a quorum have no member in common
   * other than this node's, whether or not the cluster lists this node's member. A member that was
   * only offline knows at least one of the members that continued without it. If all of those have
   * been replaced since, the operator must decide.
   *
   * <p>A learner of this cluster is exempt, because it cannot have continued on its own. It may
   * know other members only because it has read just the start of a long log.
   */
  public static Optional<Decision> beside(RuleContext context, ClusterReading cluster) {
    Optional<RecoveryRecord> without = AbandonedCopies.byOthers(context);
    if (without.isPresent() && cluster.member(ownId(context)).isEmpty()) {
      return without.get().isBehind(context.data())
          ? Optional.of(
              refuse(context, "the cluster that runs at " + cluster.endpoint(), WRITES_BEYOND))
          : Optional.empty();
    }
    if (cluster.member(ownId(context)).filter(Member::learner).isPresent()) {
      return Optional.empty();
    }
    List<Member> own = others(context, context.data().members());
    List<Member> there = others(context, cluster.members());
    boolean common = own.stream().anyMatch(m -> cluster.member(m.id()).isPresent());
    return context.data().members().isEmpty() || there.isEmpty() || common
        ? Optional.empty()
        : Optional.of(
            refuse(context, "the cluster that runs at " + cluster.endpoint(), NO_COMMON_MEMBER));
  }

  private static List<Member> others(RuleContext context, List<Member> members) {
    return members.stream().filter(m -> m.id() != ownId(context)).toList();
  }

  /**
   * Checks, while there is no quorum, whether another node holds a diverged copy that is running or
   * is newer than the local data. Such a copy has continued without this node. A copy that is
   * stopped and not newer counts as abandoned.
   */
  public static Optional<Decision> among(RuleContext context) {
    return leftBehind(context)
        .or(() -> sameCluster(context).flatMap(p -> contradiction(context, p).stream()).findFirst())
        .or(() -> awaitRecovered(context));
  }

  private static Optional<Decision> awaitRecovered(RuleContext context) {
    return !AbandonedCopies.isRemembered(context)
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, Situation.REMOVED)
                .wait(
                    "the cluster was recovered without this member",
                    WaitingState.RECOVERY.of(
                        "the recovered cluster; or, if it is permanently lost")));
  }

  /**
   * Handles local data that a recovery abandoned. etcd is not started with that data. The data is
   * not moved aside either, because it may become the only copy left.
   */
  private static Optional<Decision> leftBehind(RuleContext context) {
    return AbandonedCopies.byOthers(context)
        .map(r ->
            r.isBehind(context.data())
                ? refuse(context, "the nodes that recovered it without this one", WRITES_BEYOND)
                : new DecisionBuilder(context, Situation.REMOVED)
                    .wait(
                        "the cluster was recovered without this member, and includes all"
                            + " of its data",
                        WaitingState.QUORUM.of(
                            "a quorum to confirm the removal; until then the data stays where it is")));
  }

  private static Optional<Decision> contradiction(RuleContext context, NodeInfo peer) {
    Optional<RecoveryRecord> without = AbandonedCopies.byThisNode(context, peer.data());
    if (without.isPresent()) {
      return without.get().isBehind(peer.data())
          ? Optional.of(refuse(context, "node " + peer.name(), WRITES_BEYOND))
          : Optional.empty();
    }
    boolean another =
        isApart(context, peer.data())
            && !needsThisVote(context, peer.data())
            && (peer.etcdRunning() || isFresher(peer.data(), context.data()));
    return another
        ? Optional.of(refuse(context, "node " + peer.name(), NO_COMMON_MEMBER))
        : Optional.empty();
  }

  /**
   * Whether the other copy has no quorum without this member, and so cannot have continued on its
   * own. That is the case for a member that has just handed its cluster over to this one.
   */
  private static boolean needsThisVote(RuleContext context, DataDescriptor copy) {
    List<Member> voters = copy.members().stream().filter(m -> !m.learner()).toList();
    return others(context, voters).size() < ClusterSpec.quorum(voters.size())
        && !isFresher(copy, context.data());
  }

  /** Whether a copy's member list and the local one show that the two have diverged. */
  static boolean isApart(RuleContext context, DataDescriptor copy) {
    DataDescriptor own = context.data();
    boolean known =
        own.members().isEmpty() || copy.members().isEmpty() || lists(own, copy.memberId());
    return !known && others(context, own.members()).stream().noneMatch(m -> lists(copy, m.id()));
  }

  /**
   * Gives the other nodes time to become reachable before etcd starts, if this member is the only
   * voter that the local data lists.
   */
  public static Optional<Decision> beforeSoleVoter(RuleContext context) {
    boolean early =
        context.nowNanos() - context.memory().startedNanos() <= context.spec().presence().toNanos();
    List<Awaited> unseen = context.size() > 1 ? NoClusterRules.unseen(context) : List.of();
    return unseen.isEmpty() || !early
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, Situation.SINGLE_RESTARTS)
                .wait(NodeStatus.WAITING, "this node is the only member in its data", unseen));
  }

  /**
   * Lists the nodes that run etcd with the same cluster ID, although neither their member list nor
   * this cluster's contains the other side's member.
   */
  public static List<String> runningApart(RuleContext context, ClusterReading cluster) {
    return sameCluster(context)
        .filter(NodeInfo::etcdRunning)
        .filter(p -> cluster.member(p.data().memberId()).isEmpty())
        .filter(p -> !p.data().members().isEmpty() && !lists(p.data(), ownId(context)))
        .map(p ->
            "node "
                + p.name()
                + " at "
                + p.gossip()
                + " runs a diverged copy of cluster "
                + HexId.format(cluster.clusterId())
                + "; decide which one is right, stop the other and move its data away")
        .toList();
  }

  private static long ownId(RuleContext context) {
    return context.data().memberId();
  }

  private static boolean isFresher(DataDescriptor data, DataDescriptor than) {
    return data.lastTerm() > than.lastTerm()
        || (data.lastTerm() == than.lastTerm() && data.index() > than.index());
  }

  /** Returns the reachable peers whose data has the same cluster ID as the local data. */
  private static Stream<NodeInfo> sameCluster(RuleContext context) {
    return context.clusterPeers().stream().filter(p -> p.data().isOf(context.data().clusterId()));
  }

  private static boolean lists(DataDescriptor data, long memberId) {
    return data.members().stream().anyMatch(m -> m.id() == memberId);
  }

  /**
   * Refuses to proceed because the nodes have data with two different cluster IDs. A majority of
   * its voters does not make a cluster the right one: it may be an abandoned cluster whose disks
   * have come back.
   */
  public static Decision refuseOther(RuleContext context, long here, long there) {
    return refuseOther(context, here, there, "");
  }

  public static Decision refuseOther(RuleContext context, long here, long there, String hint) {
    return new DecisionBuilder(context, Situation.TWO_CLUSTERS)
        .refuse(
            "two different clusters: " + HexId.format(here) + " and " + HexId.format(there),
            List.of(
                "e2d does not choose between cluster "
                    + HexId.format(here)
                    + " (here) and cluster "
                    + HexId.format(there)
                    + hint
                    + "; move the unwanted data directory away and start again"));
  }

  private static Decision refuse(RuleContext context, String other, String why) {
    String choice =
        "e2d does not choose between the data here and that of "
            + other
            + ": "
            + why
            + "; move the unwanted data directory away and start again";
    return new DecisionBuilder(context, Situation.TWO_CLUSTERS)
        .refuse(
            "split brain: two diverged copies of cluster "
                + HexId.format(context.data().clusterId()),
            List.of(choice));
  }
}
