package sh.crit.e2d.web.internal.monitor;

import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * A node on the page.
 *
 * @param name its name, or its peer URL while it has none
 * @param role {@code leader}, {@code voter}, {@code learner}, {@code spare}, or {@code unknown}
 *     while no members are known
 * @param self whether it serves this page
 * @param heard whether its e2d process is alive
 * @param state the state of that process; null if it is unreachable, and for a member that cannot
 *     be queried
 * @param reason the reason for the state
 * @param paused whether it only observes
 * @param etcd null unless its etcd answers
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

  boolean isVoter() {
    return role.equals(LEADER) || role.equals(VOTER);
  }

  boolean answers() {
    return etcd != null;
  }

  /** Whether this is a member that a companion cannot query. */
  boolean isUnchecked() {
    return heard && state == null && etcd == null;
  }

  /** Returns a copy in which each text is replaced by a hint to run e2d status on the node. */
  NodeCard withoutPeerText() {
    String pointer = "e2d status on " + name + " has the details";
    return new NodeCard(
        name, clientUrl, role, self, heard, state, pointer, paused, etcd, report.with(pointer));
  }
}
