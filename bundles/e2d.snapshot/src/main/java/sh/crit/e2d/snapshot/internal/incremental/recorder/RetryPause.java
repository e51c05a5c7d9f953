package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.common.concurrent.Backoff;

/**
 * The pause before the recorder tries again to record changes after a backup, or requests a
 * cluster's first backup again.
 *
 * @param subject the ID of that backup, or of the cluster that has no backup
 */
record RetryPause(String subject, Instant until, int failures) {
  private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(30), Duration.ofMinutes(10));

  /** Returns the pause after another failure. Only failures with the same subject are counted. */
  static RetryPause after(Optional<RetryPause> previous, String subject, Instant now) {
    int failures =
        1
            + previous
                .filter(pause -> pause.subject().equals(subject))
                .map(RetryPause::failures)
                .orElse(0);
    return new RetryPause(subject, now.plus(PAUSES.after(failures)), failures);
  }

  Duration length() {
    return PAUSES.after(failures);
  }

  /** Whether the pause is over. Also true when the clock was set back. */
  boolean isOver(Instant now) {
    return !now.isBefore(until) || now.isBefore(until.minus(length()));
  }
}
