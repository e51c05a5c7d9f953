package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import sh.crit.e2d.common.concurrent.Backoff;

/**
 * Decides when this node starts a scan, which compares the database files of all voters. A node
 * that has taken part in another node's scan therefore postpones its own. Thread-safe.
 */
final class ScanSchedule {
  private static final long INTERVAL = Duration.ofMinutes(6).toNanos();

  /**
   * The maximum time by which other nodes' scans can postpone this node's own. It is limited
   * because anybody can send scan requests over unencrypted gossip.
   */
  private static final long MAX = Duration.ofHours(1).toNanos();

  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofSeconds(40));
  private static final long FIRST_RETRY = RETRIES.first().toNanos();

  private static final Backoff FOR_VOTE = new Backoff(RETRIES.first(), Duration.ofNanos(INTERVAL));

  private final LongSupplier clock;

  /** The scan interval, with jitter so that the nodes do not all start a scan at once. */
  private final long interval = INTERVAL + ThreadLocalRandom.current().nextLong(INTERVAL / 10);

  private long began;
  private long ended;
  private long asked;
  private long notBefore;
  private int failures;
  private boolean urgent = true;
  private boolean suspected;
  private boolean awaitsVote;
  private int scansForVote;

  ScanSchedule(LongSupplier clock) {
    this.clock = clock;
    began = clock.getAsLong();
    ended = began;
    asked = began;
    notBefore = began + FIRST_RETRY;
  }

  /**
   * Makes a scan due, because the local member has started, has reconnected, or is reported to have
   * different data.
   */
  synchronized void soon() {
    urgent = true;
  }

  /**
   * Sets whether the member's database may be a copy of a leader's. Such a member has no vote in
   * comparisons until its own scan agrees with all voters, so that scan is repeated with backoff.
   */
  synchronized void awaitsVote(boolean awaits) {
    awaitsVote = awaits;
    scansForVote = awaits ? scansForVote : 0;
  }

  /** Records the answer that this node gave to another node's scan. */
  synchronized void answered(SliceQuestions.Match match) {
    asked = match == SliceQuestions.Match.SAME ? clock.getAsLong() : asked;
    suspected |= match == SliceQuestions.Match.DIFFERENT;
    urgent |= match == SliceQuestions.Match.DAMAGED;
  }

  synchronized boolean isDue() {
    long now = clock.getAsLong();
    boolean covered = !suspected && now - asked < interval && now - ended < MAX;
    long pause = Math.max(FOR_VOTE.after(scansForVote).toNanos(), 4 * (ended - began));
    boolean forVote = awaitsVote && now - ended >= pause;
    return now - notBefore >= 0 && (urgent || forVote || (now - ended >= interval && !covered));
  }

  synchronized void begin() {
    began = clock.getAsLong();
    urgent = false;
    suspected = false;
    scansForVote++;
  }

  /**
   * Records the end of a scan. A scan without a result is repeated, after a delay that grows with
   * the scan's duration.
   */
  synchronized void end(boolean compared) {
    long now = clock.getAsLong();
    ended = now;
    notBefore =
        now
            + (compared
                ? FIRST_RETRY
                : Math.max(
                    RETRIES.after(failures + 1).toNanos(), Math.min(interval, 4 * (now - began))));
    failures = compared ? 0 : failures + 1;
    urgent |= !compared;
  }
}
