package sh.crit.e2d.brain.internal.context;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Observation.StepReport;
import sh.crit.e2d.brain.QuorumLossState;
import sh.crit.e2d.brain.RestoreProgress;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.common.concurrent.Backoff;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Updates what a node remembers between decisions with the events since the last decision: finished
 * steps, exits of etcd, and changes of the local data.
 */
public final class EventMemory {
  private static final Backoff RETRY_DELAYS =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(30));
  private static final long REFUSAL_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long MAX_REFUSAL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The delay after a temporary refusal by the cluster grows by only a twentieth each time, so that
   * a join, which takes some seconds, is not slowed down.
   */
  private static final long REFUSAL_GROWTH = 20;

  /**
   * The first delay after etcd has refused to promote a learner. It is short, because the learner
   * may catch up at any moment.
   */
  private static final long PROMOTION_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long SOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Failures to read a backup that a retry with the same backup and encryption key cannot fix. */
  private static final List<ErrorCode> UNUSABLE =
      List.of(ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.SNAPSHOT_UNSUPPORTED, ErrorCode.NOT_FOUND);

  private EventMemory() {}

  /** The memory for the next decision. */
  public static Memory update(Observation seen, Memory memory, long nowNanos) {
    Memory afterStep =
        seen.lastStep()
            .filter(r -> memory.retries().seenStepNanos().orElse(Long.MIN_VALUE) != r.atNanos())
            .map(r -> withStep(memory, r))
            .orElse(memory);
    return withData(withProcess(afterStep, seen.etcd().process(), nowNanos), seen);
  }

  static Memory withStep(Memory m, StepReport report) {
    if (report.done()) {
      return withDone(m, report).withSeenStep(report.atNanos());
    }
    boolean forNow = isTemporaryRefusal(report.failure().orElseThrow());
    int failures = forNow ? m.retries().failures() : m.retries().failures() + 1;
    long delay = forNow ? refusalDelay(m, report.step()) : backOff(failures);
    return m.withFailures(failures, report.atNanos() + delay)
        .withSeenStep(report.atNanos())
        .withRestoreProgress(failed(m.restoreProgress(), report));
  }

  private static RestoreProgress failed(RestoreProgress before, StepReport report) {
    return report
        .failure()
        .filter(UNUSABLE::contains)
        .flatMap(code -> backup(report.step()))
        .map(before::withRejected)
        .orElse(before);
  }

  /** The backup that a step reads. */
  public static Optional<String> backup(Step step) {
    if (step instanceof Step.Prepare prepare) {
      return Optional.of(prepare.ballot().backup());
    }
    return step instanceof Step.Prove prove ? Optional.of(prove.backup().id()) : Optional.empty();
  }

  /** Returns the delay after a temporary refusal. It grows while the cluster keeps refusing. */
  private static long refusalDelay(Memory m, Step step) {
    long before =
        m.retries().notBeforeNanos()
            - m.retries().seenStepNanos().orElse(m.retries().notBeforeNanos());
    if (step instanceof Step.Promote && before < REFUSAL_DELAY_NANOS) {
      return Math.max(PROMOTION_DELAY_NANOS, before + before / 2);
    }
    boolean inARow = before >= REFUSAL_DELAY_NANOS && before <= MAX_REFUSAL_DELAY_NANOS;
    return inARow
        ? Math.min(before + before / REFUSAL_GROWTH, MAX_REFUSAL_DELAY_NANOS)
        : REFUSAL_DELAY_NANOS;
  }

  /**
   * Whether the failure is a temporary refusal, which is part of a normal join and causes no
   * backoff.
   */
  private static boolean isTemporaryRefusal(ErrorCode code) {
    return code == ErrorCode.REFUSED_FOR_NOW || code == ErrorCode.PRECONDITION_FAILED;
  }

  private static Memory withDone(Memory m, StepReport report) {
    Step step = report.step();
    boolean bootstrapped = step instanceof Step.Bootstrap;
    boolean moved = step instanceof Step.MoveAside || step instanceof Step.MoveDataAsideForRestore;
    boolean removed = step instanceof Step.MoveAside aside && aside.clusterGoesOn();
    Memory next =
        m.withPast(
            !bootstrapped && (!moved || removed) && m.hadData(),
            // Moving data aside resets bootstrappedHere. Otherwise the empty directory would
            // suggest that the bootstrap never wrote any data.
            bootstrapped || (m.bootstrappedHere() && !moved && !(step instanceof Step.Uncommit)));
    if (step instanceof Step.Recover) {
      // Start counting again: the recovered etcd needs time to start before another quorum loss can
      // be detected.
      next = next.withQuorumLoss(QuorumLossState.NONE);
    }
    next = next.withRestoreProgress(restored(m.restoreProgress(), step));
    if (step instanceof Step.StoreRemains) {
      next =
          next.withTurnover(m.turnover().with(Turnover.Condition.STORED, true, report.atNanos()));
    }
    if (step instanceof Step.MembershipChange) {
      next = next.withFailures(0, m.retries().notBeforeNanos());
    }
    if (step instanceof Step.AddLearner) {
      return next.withJoining(
          report.added().map(Member::id).map(OptionalLong::of).orElse(OptionalLong.empty()));
    }
    return step instanceof Step.RemoveStale || moved
        ? next.withJoining(OptionalLong.empty())
        : next;
  }

  private static RestoreProgress restored(RestoreProgress before, Step step) {
    if (step instanceof Step.Prepare prepare) {
      return before.withPrepared(prepare.ballot().token());
    }
    if (step instanceof Step.Prove prove) {
      return before.withProven(prove.backup());
    }
    if (step instanceof Step.MarkRestored mark) {
      return before.withMarked(mark.ballot().token());
    }
    if (step instanceof Step.Recover || step instanceof Step.StartExisting) {
      return before.withData();
    }
    // After a bootstrap or a join, the data that was prepared from a backup is in use or deleted.
    return step instanceof Step.Bootstrap || step instanceof Step.Join
        ? before.withPrepared("").withData()
        : before;
  }

  private static Memory withProcess(Memory m, EtcdProcessState process, long nowNanos) {
    if (process.running()) {
      boolean sound = nowNanos - process.sinceNanos() > SOUND_AFTER_NANOS;
      return sound && m.retries().failures() > 0
          ? m.withFailures(0, m.retries().notBeforeNanos())
          : m;
    }
    boolean newExit =
        process.lastExit().filter(e -> e.reason() != EtcdExit.Reason.STOPPED).isPresent()
            && m.retries().seenExitNanos().orElse(Long.MIN_VALUE) != process.sinceNanos();
    if (!newExit) {
      return m;
    }
    int failures = m.retries().failures() + 1;
    return m.withFailures(failures, process.sinceNanos() + backOff(failures))
        .withSeenExit(process.sinceNanos());
  }

  private static Memory withData(Memory m, Observation seen) {
    boolean present = seen.etcd().data().value().filter(EventMemory::holds).isPresent();
    Memory next = present ? m.withJoining(OptionalLong.empty()) : m;
    return present || seen.state().heldData() ? next.withPast(true, m.bootstrappedHere()) : next;
  }

  private static boolean holds(DataDescriptor data) {
    return data.isIntact() || data.state() == DataDescriptor.State.CORRUPT;
  }

  /** Whether there were so many consecutive failures that the backoff has reached its maximum. */
  public static boolean isPersistent(Memory m) {
    return backOff(m.retries().failures()) == RETRY_DELAYS.max().toNanos();
  }

  static long backOff(int failures) {
    return RETRY_DELAYS.after(failures).toNanos();
  }
}
