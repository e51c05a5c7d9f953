package sh.crit.e2d.core.internal.engine.step;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Takes a backup before a voter is removed. The backup runs in the background, and the removal is
 * refused and retried meanwhile, because blocking would keep the node from monitoring the other
 * members. The removal is needed to regain redundancy, so it waits at most a minute, and proceeds
 * if the backup fails. A backup that takes longer continues, because it holds the data from before
 * the removal.
 */
final class PreRemovalBackup {
  /** The longest time that a removal waits. */
  static final Duration BOUND = Duration.ofMinutes(1);

  /**
   * How long a backup stays valid for a removal, so that retrying a failed removal needs no new
   * backup.
   */
  static final Duration COUNTS = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(PreRemovalBackup.class);

  private final PreChangeBackup preChangeBackup;
  private final Scheduler scheduler;
  private volatile Optional<Attempt> last = Optional.empty();

  PreRemovalBackup(PreChangeBackup preChangeBackup, Scheduler scheduler) {
    this.preChangeBackup = preChangeBackup;
    this.scheduler = scheduler;
  }

  /** A backup that was started. {@code over} is set when it has succeeded or failed. */
  private static final class Attempt {
    private final long memberId;
    private final long sinceNanos;
    private final AtomicBoolean reported = new AtomicBoolean();
    private volatile boolean over;

    Attempt(long memberId, long sinceNanos) {
      this.memberId = memberId;
      this.sinceNanos = sinceNanos;
    }
  }

  /**
   * Returns normally if the member may be removed.
   *
   * @throws E2dException REFUSED_FOR_NOW while the backup is being taken
   */
  void before(Step.RemoveMember evict) throws E2dException {
    Member member = evict.member();
    if (member.learner() || !preChangeBackup.configured()) {
      return;
    }
    Attempt attempt = attempt(member);
    if (attempt.over) {
      return;
    }
    if (age(attempt) < BOUND.toNanos()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "core.precaution",
          HexId.format(member.id()),
          "a backup is still being taken; the removal waits for it for up to a minute");
    }
    if (!attempt.reported.getAndSet(true)) {
      LOG.warn("{}: no longer waiting for the backup to finish", evict.describe());
    }
  }

  /**
   * Returns the current attempt, or begins a new one. No second backup is started while one is
   * still running.
   */
  private Attempt attempt(Member member) {
    Optional<Attempt> standing =
        last.filter(a -> !a.over || (a.memberId == member.id() && age(a) < COUNTS.toNanos()));
    return standing.orElseGet(() -> begin(member));
  }

  private long age(Attempt attempt) {
    return scheduler.nanos() - attempt.sinceNanos;
  }

  private Attempt begin(Member member) {
    Attempt attempt = new Attempt(member.id(), scheduler.nanos());
    Optional<Attempt> begun = Optional.of(attempt);
    scheduler.call(
        "backup",
        () -> preChangeBackup.make(line -> LOG.debug("backup before a removal: {}", line)),
        made -> end(attempt, made));
    last = begun;
    return attempt;
  }

  private static void end(Attempt attempt, Scheduler.Result<PreChangeBackup.Made> made) {
    attempt.over = true;
    String member = HexId.format(attempt.memberId);
    if (made.ok()) {
      LOG.info(
          "before the removal of member {}, revision {} was saved in backup {}",
          member,
          made.value().revision(),
          made.value().id());
    } else {
      LOG.warn(
          "could not take a backup before the removal of member {}: {}",
          member,
          EngineErrors.line(made.failure()));
    }
  }
}
