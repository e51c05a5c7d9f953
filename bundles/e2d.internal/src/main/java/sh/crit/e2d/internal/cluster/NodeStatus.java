package sh.crit.e2d.internal.cluster;

/** What a node is doing, as reported to its peers and its operator. */
public enum NodeStatus {
  /** Reading the current state; nothing is decided yet. */
  STARTING,
  /** Cannot continue at the moment; the reason says what the node waits for. */
  WAITING,
  /** Agreeing with its peers on a new cluster. */
  FOUNDING,
  /** Restoring a backup, as agreed with its peers. */
  RESTORING,
  /** Becoming a member of a running cluster. */
  JOINING,
  /** Member without a vote, catching up. */
  LEARNER,
  /** Voting member of a cluster with quorum. */
  RUNNING,
  /** Its etcd runs, but the cluster has no quorum that this node can see. */
  DEGRADED,
  /** Refuses to act because of a contradiction; the operator must decide. */
  REFUSED,
  /** Shutting down. */
  STOPPING;

  /** The reason reported by a node that is {@link #DEGRADED} although clients can use its etcd. */
  public static final String PASSWORD_REFUSED =
      "etcd serves its clients, but refuses this node's password, so the node changes nothing";

  /**
   * The reason reported by a voter whose etcd serves clients, when another node has returned with
   * the data of an older cluster.
   */
  public static final String OLDER_CLUSTER_STOPPED =
      "etcd serves its clients, but another cluster exists, which has older data and does not run";
}
