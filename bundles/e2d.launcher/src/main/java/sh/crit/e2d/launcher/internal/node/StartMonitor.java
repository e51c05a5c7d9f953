package sh.crit.e2d.launcher.internal.node;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Monitors the start of a node: reports what the node waits for, and decides when waiting longer is
 * useless. Use an instance for one start, from one thread. Times are from a monotonic clock, in
 * nanoseconds.
 */
final class StartMonitor {
  /**
   * How long e2d may fail to answer, and how long the start may take after e2d's first answer.
   * Reading and restoring backups takes time that depends on their size, so the timeout restarts
   * after that work.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final Duration MIN_PAUSE = Duration.ofMillis(25);
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);

  /**
   * How long the node may refuse to start before the refusal is reported. It may refuse briefly
   * while a peer restarts.
   */
  private static final Duration REFUSED = Duration.ofSeconds(2);

  /**
   * How long the node may wait for other nodes with an unchanged status. Nodes that are started
   * together need some seconds to find each other.
   */
  private static final Duration WAITING = Duration.ofSeconds(15);

  /** How long etcd may lack a quorum. A newly started etcd needs a moment to find it. */
  private static final Duration DEGRADED = Duration.ofSeconds(15);

  /**
   * The timeout while etcd does not answer e2d. On an overloaded machine, e2d's requests time out
   * although etcd serves its clients.
   */
  private static final Duration UNANSWERED = Duration.ofMinutes(5);

  /**
   * If etcd is not running and the status is unchanged for this long, the node needs an operator.
   */
  private static final Duration STUCK = Duration.ofSeconds(10);

  /**
   * The limit for an unchanged status while the node restores, bootstraps or joins, because it then
   * depends on other nodes, which may be slower.
   */
  private static final Duration PROGRESS = Duration.ofSeconds(60);

  /** An etcd that has run this long counts as having started, even if its next steps are slow. */
  private static final Duration ALIVE = Duration.ofSeconds(5);

  /** If no etcd has stayed alive within this time, etcd is in a crash loop. */
  private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(20);

  /** The minimum time before each progress message. A normal start finishes within it. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  /**
   * How long after the launch a missing answer from e2d is first reported. On a busy machine, the
   * OSGi framework needs this long even for a normal start.
   */
  private static final Duration SLOW = Duration.ofSeconds(15);

  private final Consumer<String> say;
  private final long begin;
  private Optional<Readiness> before = Optional.empty();
  private String state = "";
  private String text = "";
  private String said = "";
  private long stateSince;
  private long textSince;
  private long saidAt;
  private long etcd;
  private long etcdSince;
  private long livedAt;
  private long answeredAt;
  private long timedSince;
  private OptionalLong progressedAt = OptionalLong.empty();

  /**
   * @param say receives messages for the operator while the start is in progress, one line each
   */
  StartMonitor(Consumer<String> say, long now) {
    this.say = say;
    this.begin = now;
    this.saidAt = now;
    this.livedAt = now;
    this.etcdSince = now;
    this.answeredAt = now;
  }

  /**
   * The time until the next poll: a fiftieth of the start's duration so far, within limits. A slow
   * start is polled less often, because answering takes CPU time away from it.
   */
  Duration pause(long now) {
    long nanos = Math.max(MIN_PAUSE.toNanos(), (now - begin) / 50);
    return Duration.ofNanos(Math.min(nanos, MAX_PAUSE.toNanos()));
  }

  /**
   * Called when e2d does not answer. Reports a slow start, and returns whether the timeout has
   * expired.
   */
  boolean isUnresponsiveTooLong(String what, long now) {
    if (longer(SLOW, begin, now)) {
      reportProgress(what, now);
    }
    return longer(TIMEOUT, answeredAt, now);
  }

  /** Called when the node was seen working on its data. Restarts all timeouts. */
  void progressed(long now) {
    progressedAt = OptionalLong.of(now);
    stateSince = now;
    textSince = now;
    timedSince = now;
    livedAt = now;
  }

  /** Whether the start is over: the node serves, or cannot continue without help. */
  boolean isOver(Readiness latest, long now) {
    Readiness status = before.filter(latest::repeats).orElse(latest);
    before = Optional.of(status);
    note(status, now);
    if (status.serves()) {
      return true;
    }
    // Restart the timeouts, because the node reports these states only while it makes progress.
    if (status.restores() || status.readsBackups()) {
      livedAt = now;
      timedSince = now;
      reportProgress(status.line(), now);
      return false;
    }
    if (status.unanswered() || status.lagsBehindQuorum()) {
      stateSince = now;
    }
    Duration timeout = status.progresses() ? PROGRESS : STUCK;
    Duration failing = status.progresses() ? PROGRESS : FAILURE_TIMEOUT;
    boolean over =
        (status.refuses() && longer(REFUSED, stateSince, now))
            || (status.waits() && longer(WAITING, textSince, now))
            || (status.degraded() && longer(DEGRADED, stateSince, now))
            || (status.etcdPid() == 0 && longer(timeout, textSince, now))
            || longer(failing, livedAt, now)
            || longer(status.unanswered() ? UNANSWERED : TIMEOUT, timedSince, now);
    if (!over) {
      boolean loads =
          status.degraded()
              && progressedAt.isPresent()
              && !longer(ALIVE, progressedAt.getAsLong(), now);
      reportProgress(loads ? "starting: etcd is loading its data" : status.line(), now);
    }
    return over;
  }

  private void note(Readiness status, long now) {
    answeredAt = now;
    if (state.isEmpty()) {
      // The timeouts begin with the first answer, which may take long on a busy machine.
      livedAt = now;
      timedSince = now;
    }
    if (!status.state().equals(state)) {
      state = status.state();
      stateSince = now;
    }
    if (!status.text().equals(text)) {
      text = status.text();
      textSince = now;
    }
    if (status.etcdPid() != etcd) {
      etcd = status.etcdPid();
      etcdSince = now;
    }
    if (etcdSince == begin || (etcd != 0 && longer(ALIVE, etcdSince, now))) {
      livedAt = now;
    }
  }

  private void reportProgress(String line, long now) {
    if (!line.equals(said) && longer(SILENCE, saidAt, now) && longer(SILENCE, begin, now)) {
      said = line;
      saidAt = now;
      say.accept(line);
    }
  }

  private static boolean longer(Duration time, long since, long now) {
    return now - since > time.toNanos();
  }
}
