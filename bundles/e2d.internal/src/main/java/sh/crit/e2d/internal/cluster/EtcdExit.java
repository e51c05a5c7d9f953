package sh.crit.e2d.internal.cluster;

/**
 * How an etcd process exited.
 *
 * @param reason the reason, from its exit code and its log
 * @param exitCode the exit code, -1 if not known (an adopted process)
 * @param detail the log line with the reason, or empty
 */
public record EtcdExit(Reason reason, int exitCode, String detail) {
  /** Exit reasons that lead to different decisions. */
  public enum Reason {
    /** e2d has stopped it. */
    STOPPED,
    /** It was removed from the cluster and will never serve with this data again. */
    REMOVED,
    /** It rejects its data directory. */
    CORRUPT,
    /** Another process listens on one of its addresses. */
    PORT_TAKEN,
    /** The disk is full. */
    DISK_FULL,
    /** Its directory or files cannot be opened. */
    PERMISSION,
    /** A peer belongs to another cluster. */
    CLUSTER_MISMATCH,
    /** It was started to bootstrap a cluster in which this member was already started before. */
    ALREADY_BOOTSTRAPPED,
    /** It rejects its flags. */
    BAD_FLAGS,
    /** It was killed by a signal that e2d did not send. */
    KILLED,
    /** Anything else. */
    CRASHED
  }
}
