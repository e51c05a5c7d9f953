package sh.crit.e2d.common.text;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The gap between two consecutive changes in the incremental backups. etcd keeps no timestamps, so
 * the node that backs up a change records the time at which it received the change. In the backups,
 * downtime of that node therefore looks like a period without writes.
 */
public record RecordingPause(Instant last, Instant next) {
  /** The normal backup delay: any backup may lack the writes made this shortly before it. */
  private static final Duration USUAL = Duration.ofSeconds(10);

  /**
   * Returns a warning if the requested restore time lies in the gap, and more than the normal delay
   * after its start. The last backup before the gap may then lack writes up to that time.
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
