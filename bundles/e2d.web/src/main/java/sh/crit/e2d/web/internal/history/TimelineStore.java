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

/** The last day of the cluster as this node saw it. It is on disk, not in memory. Any thread. */
public final class TimelineStore {
  /**
   * The size limit of each of the four files. One file holds more than a day of points of a busy
   * cluster.
   */
  private static final long FILE_BYTES = 1 << 20;

  private static final int MAX_EVENTS = 2000;
  public static final Duration SHOWN = Duration.ofDays(1);

  private final JsonLines<TimelinePoint> points;
  private final JsonLines<TimelineEvent> events;
  private final AtomicLong changes = new AtomicLong();
  private final Executor writer;

  /**
   * @param writer runs the writes in order; an added entry is visible once its write has run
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
   * Returns the points of the last day, oldest first. If the clock was set back, the points that
   * were written later replace those that they overlap.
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
   * Returns the events of the last day, oldest first, with the state and the leader at the start of
   * that day.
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
