package sh.crit.e2d.brain;

import java.util.OptionalLong;

/**
 * What a node remembers from one decision to the next. It is lost when e2d restarts, so state that
 * must survive a restart does not belong here.
 *
 * @param startedNanos since when this node has been listening for other nodes
 * @param joining the member ID under which this node was added to a cluster, until that member has
 *     started
 * @param retries consecutive failures and the resulting backoff
 * @param hadData whether this node has seen local member data, and has not moved it aside
 * @param bootstrappedHere whether etcd was started as an initial member since e2d started
 * @param memberFailures since when other members have been failing
 * @param quorumLoss whether the majority is lost, and from which node's data this node wants to
 *     recover the cluster
 * @param restoreProgress the progress of a restore
 * @param healthHistory since when members have been unhealthy
 * @param turnover the progress of the replacement of machines
 */
public record Memory(
    long startedNanos,
    OptionalLong joining,
    Retries retries,
    boolean hadData,
    boolean bootstrappedHere,
    MemberFailures memberFailures,
    QuorumLossState quorumLoss,
    RestoreProgress restoreProgress,
    HealthHistory healthHistory,
    Turnover turnover) {
  /**
   * Consecutive failures, and the backoff that follows them.
   *
   * @param failures the number of consecutive failures of steps and of etcd
   * @param notBeforeNanos the end of the backoff, before which no step starts
   * @param seenStepNanos the time of the last step report that was processed
   * @param seenExitNanos the time of the last etcd exit that was processed
   */
  public record Retries(
      int failures, long notBeforeNanos, OptionalLong seenStepNanos, OptionalLong seenExitNanos) {}

  /** The memory of a node that has just started. */
  public static Memory fresh(long nowNanos) {
    return new Memory(
        nowNanos,
        OptionalLong.empty(),
        new Retries(0, nowNanos, OptionalLong.empty(), OptionalLong.empty()),
        false,
        false,
        MemberFailures.begun(nowNanos),
        QuorumLossState.NONE,
        RestoreProgress.NONE,
        HealthHistory.NONE,
        Turnover.NONE);
  }

  /** Returns a copy for a node that starts listening for peers at the given time. */
  public Memory listeningSince(long nowNanos) {
    return new Memory(
        nowNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        restoreProgress,
        healthHistory,
        turnover);
  }

  /** Returns a copy without the backoff that follows a failure. */
  public Memory withoutPause() {
    return withFailures(retries.failures(), startedNanos);
  }

  public Memory withJoining(OptionalLong id) {
    return new Memory(
        startedNanos,
        id,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        restoreProgress,
        healthHistory,
        turnover);
  }

  /** Returns a copy with this number of consecutive failures and this end of the backoff. */
  public Memory withFailures(int inARow, long untilNanos) {
    return withRetries(
        new Retries(inARow, untilNanos, retries.seenStepNanos(), retries.seenExitNanos()));
  }

  /** Returns a copy that records the step report of the given time as processed. */
  public Memory withSeenStep(long atNanos) {
    return withRetries(
        new Retries(
            retries.failures(),
            retries.notBeforeNanos(),
            OptionalLong.of(atNanos),
            retries.seenExitNanos()));
  }

  /** Returns a copy that records the etcd exit of the given time as processed. */
  public Memory withSeenExit(long atNanos) {
    return withRetries(
        new Retries(
            retries.failures(),
            retries.notBeforeNanos(),
            retries.seenStepNanos(),
            OptionalLong.of(atNanos)));
  }

  private Memory withRetries(Retries other) {
    return new Memory(
        startedNanos,
        joining,
        other,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        restoreProgress,
        healthHistory,
        turnover);
  }

  /** Returns a copy with {@code hadData} and {@link #bootstrappedHere} changed. */
  public Memory withPast(boolean data, boolean bootstrapped) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        data,
        bootstrapped,
        memberFailures,
        quorumLoss,
        restoreProgress,
        healthHistory,
        turnover);
  }

  public Memory withMemberFailures(MemberFailures other) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        other,
        quorumLoss,
        restoreProgress,
        healthHistory,
        turnover);
  }

  public Memory withQuorumLoss(QuorumLossState other) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        other,
        restoreProgress,
        healthHistory,
        turnover);
  }

  public Memory withRestoreProgress(RestoreProgress other) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        other,
        healthHistory,
        turnover);
  }

  public Memory withHealthHistory(HealthHistory other) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        restoreProgress,
        other,
        turnover);
  }

  public Memory withTurnover(Turnover other) {
    return new Memory(
        startedNanos,
        joining,
        retries,
        hadData,
        bootstrappedHere,
        memberFailures,
        quorumLoss,
        restoreProgress,
        healthHistory,
        other);
  }
}
