package sh.crit.e2d.internal.etcd.process;

import java.util.List;
import sh.crit.e2d.api.model.HostPort;

/**
 * Allows a member to start again at once after an interruption, before the rest of e2d runs.
 *
 * <p>The code that starts the member queries the other members first. Each member that answers must
 * list the same members.
 *
 * @param clusterId the member's cluster
 * @param memberId the member
 * @param peerUrl its peer URL in the member list
 * @param others the other members
 */
public record RestartPermit(long clusterId, long memberId, String peerUrl, List<Other> others) {
  public RestartPermit {
    others = List.copyOf(others);
  }

  /**
   * Another member of the cluster.
   *
   * @param memberId the member's ID, by which members recognize that a cluster has split into
   *     diverged copies
   * @param peerUrl the member's peer URL in the member list
   * @param gossip the gossip address of the member's e2d process
   */
  public record Other(long memberId, String peerUrl, HostPort gossip) {}

  /** The result of querying another member. */
  public enum Answer {
    /** The member's machine is off, or not reachable yet. */
    SILENT,
    /**
     * The member's etcd runs, and lists exactly the permit's cluster and members, with the local
     * member at the same address.
     */
    LISTED,
    /** The member's etcd does not list the same members, or its e2d runs without an etcd. */
    DOUBTFUL,
    /** The member's machine is reachable, but neither its etcd nor its e2d runs. */
    REFUSED
  }

  /**
   * Whether all answers confirm the membership, so the member may start regardless of discovery.
   */
  public static boolean allows(List<Answer> answers) {
    return answers.stream().allMatch(answer -> answer == Answer.LISTED);
  }

  /**
   * Whether the member may start after these answers.
   *
   * @param closed whether discovery finds no nodes other than the cluster's members
   */
  public static boolean allows(List<Answer> answers, boolean closed) {
    if (!closed) {
      return !answers.isEmpty() && allows(answers);
    }
    // Require a reachable majority, as the ordinary start does. Otherwise the members that would
    // object might all be unreachable.
    long reached = 1 + answers.stream().filter(answer -> answer != Answer.SILENT).count();
    return !answers.contains(Answer.DOUBTFUL) && 2 * reached > answers.size() + 1;
  }
}
