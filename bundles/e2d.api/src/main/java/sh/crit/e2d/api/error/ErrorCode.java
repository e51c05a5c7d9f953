package sh.crit.e2d.api.error;

/**
 * The kinds of failure that callers distinguish. The meaning of a code never changes, although the
 * wording of error messages may.
 *
 * <p>A command that fails with one of these codes exits with its {@link #exitCode()}.
 */
public enum ErrorCode {
  /** The configuration cannot be used: syntax, unknown key, value out of range, contradiction. */
  BAD_CONFIGURATION(2),
  /** A command was called with invalid arguments. */
  BAD_USAGE(2),
  /** No usable etcd binary. */
  ETCD_MISSING(2),
  /** An address that e2d or etcd must listen on is in use by another process. */
  ADDRESS_IN_USE(2),
  /** A file or directory cannot be read, written or locked. */
  STORAGE_UNUSABLE(2),
  /** No e2d process is running for this data directory. */
  NOT_RUNNING(3),
  /** The other side did not answer in time. It may have executed the request nevertheless. */
  UNREACHABLE(1),
  /** The cluster has no leader or no quorum at the moment. */
  NO_QUORUM(1),
  /**
   * The cluster refuses a change for now, for example because a learner is not in sync yet, the
   * cluster is unhealthy, or it has too many learners.
   */
  REFUSED_FOR_NOW(1),
  /** The preconditions of an action have changed since e2d decided to take it. */
  PRECONDITION_FAILED(1),
  /** The subject of the operation does not exist. */
  NOT_FOUND(1),
  /** The requested history was compacted; a full copy is needed. */
  COMPACTED(1),
  /** The content of a backup was modified, truncated or mixed with that of other backups. */
  SNAPSHOT_DAMAGED(1),
  /** The format of a backup is not supported by this version. */
  SNAPSHOT_UNSUPPORTED(1),
  /** A backup was encrypted with a different key than the configured one. */
  WRONG_KEY(2),
  /** The operation was cancelled. */
  CANCELLED(1),
  /** Any other failure; see the cause. */
  FAILED(1);

  private final int exitCode;

  ErrorCode(int exitCode) {
    this.exitCode = exitCode;
  }

  /** The exit code of a command that fails with this error: 1 degraded, 2 usage, 3 not running. */
  public int exitCode() {
    return exitCode;
  }

  /** Whether the same call may succeed later, even if nobody fixes anything. */
  public boolean retryable() {
    return switch (this) {
      case UNREACHABLE, NO_QUORUM, REFUSED_FOR_NOW, PRECONDITION_FAILED -> true;
      default -> false;
    };
  }
}
