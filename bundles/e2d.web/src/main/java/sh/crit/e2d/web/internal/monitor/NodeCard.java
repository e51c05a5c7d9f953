package sh.crit.e2d.web.internal.monitor;

import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * A node as the status page shows it.
 *
 * @param name the node's name, or its peer URL while it has none
 * @param role {@code leader}, {@code voter}, {@code learner}, {@code spare}, or {@code unknown}
 *     while no members are known
 * @param self whether this is the node that serves the page
 * @param heard whether the node's e2d process is reachable
 * @param state the state of that process; null if it is unreachable, and for a member that cannot
 *     be queried
 * @param reason the reason for the state
 * @param paused whether the node is paused, and so only observes the cluster
 * @param etcd the values that the node's etcd reports; null if it does not answer
 */
record NodeCard(
    String name,
    String clientUrl,
    String role,
    boolean self,
    boolean heard,
    NodeStatus state,
    String reason,
    boolean paused,
    Figures etcd,
    NodeReport report) {
  static final String LEADER = "leader";
  static final String VOTER = "voter";
  static final String LEARNER = "learner";
  static final String SPARE = "spare";
  static final String UNKNOWN = "unknown";

  /**
   * The values that a member's etcd last reported.
   *
   * @param behind revisions behind the leader; null if that is not known
   * @param size bytes of its database file
   * @param inUse the bytes that defragmentation would leave
   * @param quota 0 for none
   */
  record Figures(String version, long revision, Long behind, long size, long inUse, long quota) {}

  boolean answers() {
    return etcd != null;
  }
}
