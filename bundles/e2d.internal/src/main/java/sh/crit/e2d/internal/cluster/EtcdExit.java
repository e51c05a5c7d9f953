package sh.crit.e2d.internal.cluster;

/**
 * How an etcd process exited.
 *
 * @param reason the reason, derived from etcd's exit code and log
 * @param exitCode the exit code; -1 if it is not known, because an earlier e2d process started etcd
 * @param detail the log line with the reason, or empty
 */
public record EtcdExit(Reason reason, int exitCode, String detail) {
  /** Exit reasons that lead to different decisions. */
  public enum Reason {
    /** e2d stopped etcd. */
    STOPPED,
    /** The member was removed from the cluster and will never serve with this data again. */
    REMOVED,
    /** etcd rejects its data directory. */
    CORRUPT,
    /** Another process listens on one of etcd's addresses. */
    PORT_TAKEN,
    /** The disk is full. */
    DISK_FULL,
    /** etcd cannot open its directory or files. */
    PERMISSION,
    /** A peer belongs to another cluster. */
    CLUSTER_MISMATCH,
    /** etcd was started to bootstrap a cluster in which this member has already run. */
    ALREADY_BOOTSTRAPPED,
    /** etcd rejects its flags. */
    BAD_FLAGS,
    /** etcd was killed by a signal that e2d did not send. */
    KILLED,
    /** Anything else. */
    CRASHED
  }
}
