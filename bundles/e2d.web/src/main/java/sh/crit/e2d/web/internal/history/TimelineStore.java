package sh.crit.e2d.web.internal.history;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stores the measurements and events of the last 24 hours, as this node saw them. They are kept on
 * disk, not in memory. Thread-safe.
 */
public final class TimelineStore {
  /**
   * The size limit of each file. Points and events each have a current and a rotated file. One file
   * holds more than a day of points, even for a busy cluster.
   */
  private static final long FILE_BYTES = 1 << 20;

  private static final int MAX_EVENTS = 2000;
  public static final Duration SHOWN = Duration.ofDays(1);

  private final JsonLines<TimelinePoint> points;
  private final JsonLines<TimelineEvent> events;
  private final AtomicLong changes = new AtomicLong();
  private final Executor writer;

  /**
   * @param writer the executor for writes; must run them in order. An added entry is visible once
   *     its write has run
   */
  public TimelineStore(Path directory, Executor writer) {
    this.writer = writer;
    points = new JsonLines<>(directory.resolve("points.jsonl"), TimelinePoint.class, FILE_BYTES);
    events = new JsonLines<>(directory.resolve("events.jsonl"), TimelineEvent.class, FILE_BYTES);
  }

  public void add(TimelinePoint point) {
    add(points, point);
  }

  /** Adds an event, or the outcome of one that was added before. */
  public void add(TimelineEvent event) {
    add(events, event);
  }

  private <T> void add(JsonLines<T> file, T record) {
    writer.execute(() -> {
      file.append(record);
      changes.incrementAndGet();
    });
  }

  /** Returns a counter that grows with each added entry. */
  public long changes() {
    return changes.get();
  }

  /**
   * Returns the points of the last 24 hours, oldest first. If the clock was set back, points that
   * were written later replace the earlier points of the same period.
   */
  public List<TimelinePoint> points(Instant now) {
    long begin = now.minus(SHOWN).toEpochMilli();
    Deque<TimelinePoint> shown = new ArrayDeque<>();
    points.read(point -> {
      while (!shown.isEmpty() && shown.getLast().time() >= point.time()) {
        shown.removeLast();
      }
      if (point.time() >= begin) {
        shown.addLast(point);
      }
    });
    return List.copyOf(shown);
  }

  /**
   * Returns the events of the last 24 hours, oldest first. The last state event and the last leader
   * event before that period are included too.
   */
  public List<TimelineEvent> events(Instant now) {
    long begin = now.minus(SHOWN).toEpochMilli();
    Map<List<Object>, TimelineEvent> shown = new LinkedHashMap<>();
    events.read(event -> {
      if (event.time() >= begin) {
        shown.put(List.of(event.time(), event.node(), event.kind(), event.text()), event);
      } else if (Set.of(TimelineEvent.STATE, TimelineEvent.LEADER).contains(event.kind())) {
        shown.put(List.of(event.kind()), event);
      }
    });
    return shown.values().stream()
        .sorted(Comparator.comparingLong(TimelineEvent::time))
        .skip(Math.max(0, shown.size() - MAX_EVENTS))
        .toList();
  }
}
