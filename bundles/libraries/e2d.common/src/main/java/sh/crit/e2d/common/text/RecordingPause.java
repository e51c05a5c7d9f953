package sh.crit.e2d.common.text;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The gap between two changes in the incremental backups. etcd keeps no timestamps, so a change
 * gets the time at which the recording node receives it. In the backup store, downtime of that node
 * looks like a period without writes.
 */
public record RecordingPause(Instant last, Instant next) {
  /** The usual backup delay: any state in the store may lack the writes of this last period. */
  private static final Duration USUAL = Duration.ofSeconds(10);

  /**
   * Returns a warning if the wanted time is well within the pause, because the last state before
   * the pause may lack writes up to that time.
   */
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
