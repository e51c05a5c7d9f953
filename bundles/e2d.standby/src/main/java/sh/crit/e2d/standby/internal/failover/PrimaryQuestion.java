package sh.crit.e2d.standby.internal.failover;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.ownership.record.StoreQuestion;
import sh.crit.e2d.standby.internal.follow.PrimaryMonitor;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Asks a primary through its backup store whether it is alive. To ask, the standby renews its
 * registration in that store's succession record. Each node of the primary answers by writing a
 * heartbeat.
 *
 * <p>A primary that is cut off from its store, or on which no e2d runs, is considered lost, even
 * though it may still be accepting writes.
 */
public record PrimaryQuestion(StandbyParts parts, StandbyLag lag, ClusterRole role) {

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryQuestion.class);

  /**
   * How long a primary that has had a standby gets to answer. Each of its nodes reads the
   * succession record at least every 10 seconds.
   */
  private static final Duration ANSWER = Duration.ofSeconds(20);

  /**
   * How long a primary that has never had a standby gets to answer. Its leader's node reads the
   * succession record every 10 seconds, but may be down. The other nodes take up to 70 seconds.
   */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(80);

  private static final int ATTEMPTS = 5;
  private static final long LOOK_MILLIS = 250;

  /**
   * Whether the primary is alive; false only if it was asked and did not answer in time.
   *
   * @throws E2dException if it cannot be determined whether the primary is alive
   */
  boolean isAnswered() throws E2dException {
    PrimaryMonitor watch = lag.primaryMonitor();
    if (watch.lives()) {
      return true;
    }
    if (watch.isLost()) {
      return false;
    }
    Heartbeat before = parts.store().heartbeat(role.source());
    ask();
    Duration time = timeToAnswer(watch.last());
    LOG.info(
        "the primary of {} has {} s to confirm that it is running",
        role.source(),
        time.toSeconds());
    if (await(before, time)) {
      return true;
    }
    watch.unanswered();
    return false;
  }

  /** Returns how long the primary gets to answer, given its last heartbeat. */
  static Duration timeToAnswer(Heartbeat last) {
    return last.exists() ? ANSWER : FIRST_ANSWER;
  }

  private void ask() throws E2dException {
    for (int attempt = 1; ; attempt++) {
      StandbyStore.Read read = parts.store().read(role.source());
      if (read.record().stage() != Stage.PRIMARY) {
        throw failure(read.record().other() + " has just begun to take over");
      }
      try {
        Succession next = read.record().followedBy(parts.node().ownStore(), parts.node().now());
        parts.store().replace(read, next);
        return;
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private boolean await(Heartbeat before, Duration time) throws E2dException {
    StoreQuestion question = new StoreQuestion(parts.node().nanos());
    String other = "";
    while (!question.isUnresponsiveFor(time)) {
      parts.node().pause(LOOK_MILLIS);

      long begun = parts.node().nanos();
      Heartbeat read = parts.store().heartbeat(role.source());
      question.unanswered(begun, parts.node().nanos());
      boolean own = read.isOf(role.history().clusterId());
      lag.recordHeartbeat(own ? read : Heartbeat.NONE);
      if (!read.equals(before) && read.exists()) {
        if (own) {
          return true;
        }
        other = read.cluster();
      }
    }
    if (!other.isEmpty()) {
      throw failure(
          "cluster %s answers in %s instead of this standby's primary; run e2d follow to follow that cluster"
              .formatted(other, role.source()));
    }
    return false;
  }

  private E2dException failure(String what) {
    return new E2dException(ErrorCode.PRECONDITION_FAILED, "standby.takeover", role.source(), what);
  }
}
