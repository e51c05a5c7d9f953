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
   * @param memberId its ID, by which members recognize that a cluster has split into diverged
   *     copies
   * @param peerUrl its peer URL in the member list
   * @param gossip where its node is reachable
   */
  public record Other(long memberId, String peerUrl, HostPort gossip) {}

  /** What another member answers. */
  public enum Answer {
    /** Its machine is off, or not reachable yet. */
    SILENT,
    /**
     * Its etcd runs, and lists exactly these members of this cluster, with the local member at the
     * same address.
     */
    LISTED,
    /** Its etcd does not list the same members, or its node runs without an etcd. */
    DOUBTFUL,
    /** Its machine is reachable, but neither its etcd nor its node runs. */
    REFUSED
  }

  /** Whether the member may start after these answers, whatever discovery would say. */
  public static boolean allows(List<Answer> answers) {
    return answers.stream().allMatch(answer -> answer == Answer.LISTED);
  }

  /**
   * Whether the member may start after these answers.
   *
   * @param closed whether discovery lists only the members
   */
  public static boolean allows(List<Answer> answers, boolean closed) {
    if (!closed) {
      return !answers.isEmpty() && allows(answers);
    }
    // Require a reachable majority, as the ordinary start does. Without one, no member could
    // object.
    long reached = 1 + answers.stream().filter(answer -> answer != Answer.SILENT).count();
    return !answers.contains(Answer.DOUBTFUL) && 2 * reached > answers.size() + 1;
  }
}
