package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/** The durations of the last five syncs. Thread-safe. */
final class RecentSyncs {
  private static final int KEPT = 5;
  private static final int MIN = 3;

  private final Deque<Long> millis = new ArrayDeque<>();
  private final long suspectMillis;

  RecentSyncs(Timers timers) {
    this.suspectMillis = timers.heartbeatMillis() / 4;
  }

  synchronized void add(Duration time) {
    millis.addLast(Math.max(1, time.toMillis()));
    if (millis.size() > KEPT) {
      millis.removeFirst();
    }
  }

  synchronized void clear() {
    millis.clear();
  }

  /**
   * Returns the duration that at least three syncs reached, which is the median once there are
   * five.
   */
  synchronized long median() {
    long[] sorted = millis.stream().mapToLong(Long::longValue).sorted().toArray();
    return sorted.length < MIN ? Measurements.UNKNOWN : sorted[sorted.length - MIN];
  }

  /** Whether the next sync should be measured soon. */
  synchronized boolean areSuspect() {
    return !millis.isEmpty() && Math.max(millis.getLast(), median()) > suspectMillis;
  }
}
