package sh.crit.e2d.testkit.sim.etcd;

/** What a machine can suffer from while it stays alive. A restart of etcd cures none of these. */
public enum Affliction {
  /** Syncs take longer than a heartbeat. Only the measurements show this; Raft keeps its pace. */
  SLOW_DISK,
  /** The disk is slow while the member leads, because the leader has the most work. */
  SLOW_WHILE_LEADING,
  /** etcd still tells its status, but takes no part in Raft and does not finish a start. */
  STALLED_DISK,
  /** etcd mostly waits for a CPU. Only the measurements show this. */
  LACKS_PROCESSOR,
  /** After its start, etcd is silent and busy. */
  LOADING,
  /** etcd ends within seconds of its start. */
  CRASHING
}
