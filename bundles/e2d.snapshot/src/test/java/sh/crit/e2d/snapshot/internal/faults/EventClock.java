package sh.crit.e2d.snapshot.internal.faults;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.PriorityQueue;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/**
 * Virtual time for several processes on one thread. A task that waits for etcd runs ahead of the
 * others and is continued that much later. A task that pauses lets the other processes run.
 */
final class EventClock implements InstantSource {
  private record Event(long millis, long sequence, Threads owner, Runnable task) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::millis).thenComparingLong(Event::sequence));
  private long now;
  private long ahead;
  private long sequence;

  @Override
  public Instant instant() {
    return ManualTiming.BEGIN.plusMillis(now + ahead);
  }

  void runAhead(Duration time) {
    ahead += time.toMillis();
  }

  void pass(Duration time) {
    long end = now + ahead + time.toMillis();
    while (!events.isEmpty() && events.peek().millis() <= end) {
      Event next = events.remove();
      now = Math.max(now, next.millis());
      ahead = 0;
      if (next.owner().paused) {
        next.owner().after(Duration.ofSeconds(1), next.task());
      } else if (!next.owner().killed) {
        next.task().run();
      }
    }
    now = Math.max(now, end);
    ahead = 0;
  }

  /** The threads of one bundle in one process. */
  final class Threads implements Timing {
    private boolean paused;
    private boolean killed;

    void kill() {
      killed = true;
    }

    @Override
    public Instant instant() {
      return EventClock.this.instant();
    }

    @Override
    public Duration elapsed() {
      return Duration.ofMillis(now + ahead);
    }

    @Override
    public void after(Duration delay, Runnable task) {
      events.add(new Event(now + ahead + Math.max(1, delay.toMillis()), sequence++, this, task));
    }

    @Override
    public void pause(Duration time) {
      paused = true;
      pass(time);
      paused = false;
    }
  }
}
