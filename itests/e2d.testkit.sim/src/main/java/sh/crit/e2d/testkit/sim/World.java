package sh.crit.e2d.testkit.sim;

import java.util.PriorityQueue;

/**
 * Virtual time, the only source of random numbers, and the queue of future events. Equal seeds give
 * equal runs: events at the same time run in the order in which they were scheduled.
 */
public final class World {
  /** The maximum depth of nested events while blocking work lets others run. */
  private static final int DEEPEST = 4;

  private record Event(long nanos, long sequence, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return nanos == other.nanos
          ? Long.compare(sequence, other.sequence)
          : Long.compare(nanos, other.nanos);
    }
  }

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final SeededRandom random;
  private final Trace trace = new Trace();
  private long now;
  private long sequence;
  private long happened;
  private int depth;
  private Runnable afterEach = () -> {};

  public World(long seed) {
    this.random = new SeededRandom(seed);
  }

  /** Returns the nanoseconds since the beginning. */
  public long now() {
    return now;
  }

  /** Returns the number of events so far. */
  public long happened() {
    return happened;
  }

  public Trace trace() {
    return trace;
  }

  /** Records an event for the report of a failure. */
  public void note(String format, Object... values) {
    trace.add(now, format, values);
  }

  /** Sets a check that runs after every event. */
  void afterEach(Runnable look) {
    afterEach = look;
  }

  /** Whether a blocking event is in progress. */
  boolean isInsideOfAnEvent() {
    return depth > 0;
  }

  /** Schedules an event after this many nanoseconds. */
  public void after(long nanos, Runnable what) {
    queue.add(new Event(now + nanos, sequence++, what));
  }

  /** Runs all events that are due until then. */
  public void runUntil(long nanos) {
    while (!queue.isEmpty() && queue.peek().nanos <= nanos) {
      Event next = queue.remove();
      now = next.nanos;
      happened++;
      next.what.run();
      afterEach.run();
    }
    now = Math.max(now, nanos);
  }

  /** Lets time pass in the middle of an event, for blocking work. */
  public void pass(long nanos) {
    if (depth < DEEPEST) {
      depth++;
      runUntil(now + nanos);
      depth--;
    }
  }

  /** Returns an evenly distributed number, both ends included. */
  public long between(long low, long high) {
    return random.between(low, high);
  }

  public int below(int bound) {
    return random.below(bound);
  }

  public boolean chance(double probability) {
    return random.chance(probability);
  }
}
