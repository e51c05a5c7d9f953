package sh.crit.e2d.snapshot.internal.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.Backoff;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Runs a job at regular intervals on the leader's node, and retries it soon after a failure. The
 * intervals have some jitter, so that many clusters do not use a store at the same time. Runs never
 * overlap.
 */
public final class Schedule implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Schedule.class);

  /** How often a node checks whether its member is the leader. */
  private static final Duration CHECK = Duration.ofSeconds(30);

  private static final Duration FIRST_RETRY = Duration.ofSeconds(15);

  private static final double JITTER = 0.1;

  private final Job job;
  private final Timing timing;
  private final DoubleSupplier random;
  private final Loop loop;
  private Optional<Instant> due = Optional.empty();
  private Duration wait = Duration.ZERO;
  private int failures;
  private String lastFailure = "";
  private final AtomicBoolean wanted = new AtomicBoolean();
  private volatile boolean running;
  private volatile Duration ended; // when the last run ended

  public interface Work {
    void run() throws E2dException;
  }

  /**
   * The work to do, and when to do it.
   *
   * @param name the job's name in the log
   * @param begin the delay of the first run after this node's member has become the leader
   * @param leads whether this node's member is the leader; may block for seconds
   * @param plan receives the time of the next run, or empty if this node's member is not the leader
   */
  public record Job(
      String name,
      Duration interval,
      Duration begin,
      BooleanSupplier leads,
      Work work,
      Consumer<Optional<Instant>> plan) {}

  /**
   * @param random supplies random numbers from 0 to 1, for the jitter
   */
  public Schedule(Job job, Timing timing, DoubleSupplier random) {
    this.job = job;
    this.timing = timing;
    this.random = random;
    // No time limit: the duration of a run depends on the size of the database, and a run has its
    // own progress timeouts.
    this.loop = new Loop("the " + job.name(), Loop.UNLIMITED, LOG::error);
    this.ended = timing.elapsed().minus(CHECK);
  }

  public void start() {
    Duration first = varied(shorter(CHECK, job.interval()));
    loop.repeatOn(this::after, first, this::runIfDue, shorter(FIRST_RETRY, job.interval()));
  }

  /**
   * Runs the job now, or at the next check if the job is running or has just run. May be called
   * from any thread.
   */
  public void soon() {
    if (!wanted.getAndSet(true)
        && !running
        && timing.elapsed().minus(ended).compareTo(CHECK) >= 0) {
      after(Duration.ZERO, () -> loop.turn(this::runIfDue));
    }
  }

  /**
   * Schedules a task under this object's lock, because a requested run and a regular run may be due
   * together, and must not overlap.
   */
  private void after(Duration pause, Runnable turn) {
    timing.after(pause, () -> runAlone(turn));
  }

  private synchronized void runAlone(Runnable turn) {
    turn.run();
  }

  @Override
  public void close() {
    loop.close();
  }

  /** Runs the job if it is due, and returns the time until the next check. */
  private Duration runIfDue() {
    if (!job.leads().getAsBoolean()) {
      failures = 0;
      plan(Optional.empty());
      return varied(shorter(CHECK, job.interval()));
    }
    Instant now = timing.instant();
    // Plan the first run, or reschedule if the clock was set back. Otherwise the run would wait
    // until the clock reaches the planned time again.
    if (due.isEmpty() || due.get().isAfter(now.plus(wait))) {
      planIn(due.isEmpty() ? job.begin() : wait);
    }
    if (wanted.getAndSet(false) || !due.get().isAfter(now)) {
      run();
    }
    Duration left = Duration.between(timing.instant(), due.get());
    return left.isNegative() ? Duration.ZERO : shorter(left, CHECK);
  }

  private void run() {
    Optional<Duration> next = Optional.empty();
    running = true;
    try {
      next = Optional.of(attempt());
    } finally {
      ended = timing.elapsed();
      running = false;
      // If the run has thrown an unexpected exception, the loop reports it, and the run is retried
      // like any failed one.
      planIn(next.orElseGet(this::countFailure));
    }
  }

  private Duration attempt() {
    try {
      job.work().run();
      if (failures > 0) {
        LOG.info("{}: succeeded again", job.name());
      }
      failures = 0;
      lastFailure = "";
      return varied(job.interval());
    } catch (E2dException e) {
      Duration wait = countFailure();
      logOnce(e, wait);
      return wait;
    }
  }

  /** Logs a failure when its message changes, and otherwise about once per interval. */
  private void logOnce(E2dException e, Duration wait) {
    if (!e.getMessage().equals(lastFailure) || wait.compareTo(job.interval().dividedBy(2)) > 0) {
      LOG.error(
          "{}: failed, next attempt in {} s: {}", job.name(), wait.toSeconds(), e.getMessage());
    }
    LOG.debug("{}: failed", job.name(), e);
    lastFailure = e.getMessage();
  }

  /** Counts a failure, and returns the time until the next attempt. */
  private Duration countFailure() {
    failures++;
    return varied(new Backoff(FIRST_RETRY, job.interval()).after(failures));
  }

  private void planIn(Duration time) {
    wait = time;
    plan(Optional.of(timing.instant().plus(time)));
  }

  private void plan(Optional<Instant> time) {
    due = time;
    job.plan().accept(time);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private Duration varied(Duration duration) {
    double factor = 1 + JITTER * (2 * random.getAsDouble() - 1);
    return Duration.ofNanos(Math.round(duration.toNanos() * factor));
  }
}
