package sh.crit.e2d.snapshot.internal.incremental.chunk;

import java.time.Instant;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.snapshot.internal.catalog.Entry;

/**
 * A period of history in which any point in time and any revision can be restored.
 *
 * @param from when its first backup was completed
 * @param to the time of its last change or backup
 */
public record Span(Instant from, long firstRevision, Instant to, long lastRevision) {

  static Span of(Entry backup) {
    long revision = backup.origin().revision();
    return new Span(backup.time(), revision, backup.time(), revision);
  }

  /**
   * Returns the first restorable second. The time is rounded up, because a backup or a change can
   * only be restored from the next whole second on.
   */
  public String firstSecond() {
    return HumanText.time(from.plusSeconds(1).minusNanos(1));
  }

  /** Returns the last restorable second, rounded up as in {@link #firstSecond}. */
  public String lastSecond() {
    return HumanText.time(to.plusSeconds(1).minusNanos(1));
  }

  Span through(Instant time, long revision) {
    return new Span(
        from, firstRevision, time.isAfter(to) ? time : to, Math.max(revision, lastRevision));
  }
}
