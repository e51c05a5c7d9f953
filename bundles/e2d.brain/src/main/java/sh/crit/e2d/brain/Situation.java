package sh.crit.e2d.brain;

/**
 * The situations that a node's decision rules recognise. They are described in {@code
 * docs/reference/behaviour.md}.
 */
public enum Situation {
  /** None of the manual's situations, for example a healthy member. */
  NONE(0),
  /** The only node has neither data nor a backup. */
  SINGLE_FOUNDS(1),
  /** The only node has intact data. */
  SINGLE_RESTARTS(2),
  /** The only node has no data, but a backup. */
  SINGLE_RESTORES(3),
  /** No node has data, and the store has no usable backup or cannot be read. */
  NO_USABLE_BACKUP(4),
  /** A cluster runs, and this node is not one of its voters yet. */
  JOINS(5),
  /** A cluster is running, and lists the member whose data this node has. */
  MEMBER_RESTARTS(6),
  /** The cluster has removed the member whose data this node has. */
  REMOVED(7),
  /** The local etcd cannot use its data. */
  CORRUPT_DATA(8),
  /** This node has no data, but another member is listed at its address. */
  ADDRESS_TAKEN_OVER(9),
  /** No cluster runs, but a majority of the members has intact data. */
  POWER_CYCLE(10),
  /**
   * Only a minority of the members still have their data, or the members cannot find each other.
   */
  MAJORITY_LOST(11),
  /** No node has data, and at least one can read a backup. */
  ALL_RESTORE(12),
  /** No node has data or a backup. */
  BOOTSTRAP_TOGETHER(13),
  /** This node waits for other nodes or members, or for information that it does not have yet. */
  WAITS_FOR_NODES(14),
  /** The nodes have data of two clusters, or of one cluster whose history has diverged. */
  TWO_CLUSTERS(15),
  /** A voter is gone, and a majority is healthy. */
  DEAD_VOTER(16),
  /** A learner is gone or does not catch up. */
  STALLED_LEARNER(17),
  /** The local etcd sees no quorum. */
  NO_QUORUM(18),
  /** The settings, names, addresses or data of two nodes contradict each other. */
  CONTRADICTION(19),
  /** The nodes of all members are configured for a smaller cluster. */
  SIZE_REDUCED(20),
  /** An operator has requested that the cluster be restored from a backup. */
  RESTORE_REQUESTED(21),
  /** The cluster lists this member at an address that the node no longer has. */
  ADDRESS_CHANGED(22),
  /** The leader's disk, CPU or network is much worse than that of this node's voter. */
  SICK_LEADER(23),
  /** The local etcd neither answers nor makes progress. */
  HUNG_ETCD(24),
  /** A voter is reachable but serves no clients, and a spare node is waiting to join. */
  USELESS_MEMBER(25),
  /** The local data differs from that of the majority of the members. */
  DATA_DIFFERS(26),
  /**
   * The platform is about to take this node's machine out of service, or the only member is handing
   * its cluster over to another node.
   */
  MACHINE_GOES(27),
  /** The machines of all voters are gone, and this node was a learner or had been removed. */
  VOTERS_GONE(28),
  /** This node has no running cluster, and the backup store is owned by another cluster. */
  STORE_OWNED(29),
  /** The leader's etcd serves, but its e2d is down. */
  UNATTENDED_LEADER(30);

  private final int number;

  Situation(int number) {
    this.number = number;
  }

  /**
   * The situation's number in the manual, the log and JSON. It never changes, because scripts rely
   * on it.
   */
  public int number() {
    return number;
  }
}
