package sh.crit.e2d.snapshot.internal.delta;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The pause before a chain that could not be continued is tried again, or a first backup is
 * requested again.
 *
 * @param subject the backup that the chain follows, or the cluster that has none
 */
record RetryPause(String subject, Instant until, Duration length) {
  private static final Duration FIRST = Duration.ofSeconds(30);
  private static final Duration MAX = Duration.ofMinutes(10);

  /** Doubles the pause after each failure with the same chain. */
  static RetryPause after(Optional<RetryPause> former, String subject, Instant now) {
    Duration twice =
        former
            .filter(pause -> pause.subject().equals(subject))
            .map(pause -> pause.length().multipliedBy(2))
            .orElse(FIRST);
    Duration length = twice.compareTo(MAX) < 0 ? twice : MAX;
    return new RetryPause(subject, now.plus(length), length);
  }

  /** Also true when the clock was set back. */
  boolean isOver(Instant now) {
    return !now.isBefore(until) || now.isBefore(until.minus(length));
  }
}
