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

  /** Notes the answer that another node has got. */
  synchronized void answered(SliceQuestions.Match match) {
    asked = match == SliceQuestions.Match.SAME ? clock.getAsLong() : asked;
    suspected |= match == SliceQuestions.Match.DIFFERENT;
    urgent |= match == SliceQuestions.Match.DAMAGED;
  }

  synchronized boolean isDue() {
    long now = clock.getAsLong();
    boolean covered = !suspected && now - asked < interval && now - ended < MAX;
    return now - notBefore >= 0 && (urgent || (now - ended >= interval && !covered));
  }

  synchronized void begin() {
    began = clock.getAsLong();
    urgent = false;
    suspected = false;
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
