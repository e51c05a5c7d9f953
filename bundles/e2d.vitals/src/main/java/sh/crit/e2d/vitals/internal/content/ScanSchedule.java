package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import sh.crit.e2d.common.concurrent.Backoff;

/**
 * Decides when this node leads a scan. One scan reads the files of all voters, so a node that has
 * taken part in another's puts off its own. Safe for several threads.
 */
final class ScanSchedule {
  private static final long INTERVAL = Duration.ofMinutes(6).toNanos();

  /** Anybody can ask over plain gossip, so questions cannot put a scan off for longer. */
  private static final long MAX = Duration.ofHours(1).toNanos();

  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofSeconds(40));
  private static final long FIRST_RETRY = RETRIES.first().toNanos();

  private static final Backoff FOR_VOTE = new Backoff(RETRIES.first(), Duration.ofNanos(INTERVAL));

  private final LongSupplier clock;

  /** Differs between nodes, so that one of them comes first. */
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

  /** Makes a scan due, because the member has started, has returned, or is said to differ. */
  synchronized void soon() {
    urgent = true;
  }

  /** A copy gains its vote only by a scan of its own, so it repeats that after growing pauses. */
  synchronized void awaitsVote(boolean awaits) {
    awaitsVote = awaits;
    scansForVote = awaits ? scansForVote : 0;
  }

  /** Notes the answer that another node has got. */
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

  /** A scan without a result is repeated, but after a pause that grows with what it has cost. */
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
