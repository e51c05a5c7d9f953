package sh.crit.e2d.core.internal.engine.observe;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * The last check before a node without data removes the member that is listed at the node's
 * address. That member must be dead, and the other members must have a quorum without it. The
 * member may still be running at another address, and be needed for the quorum.
 */
public final class StaleMemberCheck {
  private final MemberProbe probe;
  private final List<NodeInfo> reachable;

  /**
   * Creates the check.
   *
   * @param reachable the recently reachable nodes. A node at the member's peer URL is ignored,
   *     because it is an earlier run of this node
   */
  public StaleMemberCheck(MemberProbe probe, List<NodeInfo> reachable) {
    this.probe = probe;
    this.reachable = reachable;
  }

  /**
   * Returns normally if the member may be removed. Takes three seconds for each member that does
   * not answer.
   *
   * @throws E2dException PRECONDITION_FAILED when the member is alive, or too few of the others
   *     answer
   */
  public void confirm(ClusterReading now, Member listed) throws E2dException {
    Optional<NodeInfo> holder =
        reachable.stream().filter(p -> holds(p, now.clusterId(), listed)).findFirst();
    if (holder.isPresent()) {
      throw doubt(
          listed, "node " + holder.get().name() + " at " + holder.get().gossip() + " has its data");
    }
    if (probe.answers(listed)) {
      throw doubt(listed, "the member answers");
    }
    if (!listed.learner()) {
      confirmQuorum(now, listed);
    }
  }

  private static boolean holds(NodeInfo peer, long clusterId, Member listed) {
    return peer.data().isOf(clusterId, listed.id()) && !listed.isAt(peer.peerUrl());
  }

  /**
   * Checks that the remaining voters have a quorum. Each one is probed, because a quorum read does
   * not show which members answered.
   */
  private void confirmQuorum(ClusterReading now, Member listed) throws E2dException {
    List<Member> rest =
        now.members().stream().filter(m -> !m.learner() && m.id() != listed.id()).toList();
    long alive = rest.stream().filter(probe::answers).count();
    if (alive < ClusterSpec.quorum(rest.size())) {
      throw doubt(
          listed,
          "only "
              + alive
              + " of the "
              + HumanText.count(
                  rest.size(),
                  "voter that would remain answers",
                  "voters that would remain answer"));
    }
  }

  private static E2dException doubt(Member listed, String why) {
    return new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "core.confirm",
        HexId.format(listed.id()),
        why + "; the node decides again");
  }
}
