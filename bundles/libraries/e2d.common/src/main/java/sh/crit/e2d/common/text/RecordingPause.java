package sh.crit.e2d.common.text;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time between two recorded changes. etcd keeps no times, so a change gets the time at which a
 * recorder receives it. In the store, a recorder that was away looks like a cluster without writes.
 */
public record RecordingPause(Instant last, Instant next) {
  /** So many last writes may be missing from any state in the store. */
  private static final Duration USUAL = Duration.ofSeconds(10);

  /** Says that the last state before the pause may not be that of a time well within it. */
  public Optional<String> note(Instant wanted) {
    if (!wanted.isAfter(last.plus(USUAL)) || !wanted.isBefore(next)) {
      return Optional.empty();
    }
    return Optional.of(
        ("no change was recorded between %s and %s; if e2d or its store was down then,"
                + " this state lacks the writes of that time")
            .formatted(HumanText.time(last), HumanText.time(next)));
  }
}
