package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

/** The durations of the last five disk syncs. Thread-safe. */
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

  /** Returns the third-longest duration, which is the median once there are five syncs. */
  synchronized long median() {
    long[] sorted = millis.stream().mapToLong(Long::longValue).sorted().toArray();
    return sorted.length < MIN ? Measurements.UNKNOWN : sorted[sorted.length - MIN];
  }

  /** Whether the last sync or the median is slow, so that the next probe should follow soon. */
  synchronized boolean areSuspect() {
    return !millis.isEmpty() && Math.max(millis.getLast(), median()) > suspectMillis;
  }
}
