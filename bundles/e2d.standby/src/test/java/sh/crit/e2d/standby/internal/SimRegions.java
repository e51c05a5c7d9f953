package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Regions with the real code for standbys on models of etcd and stores, in virtual time. Whoever
 * calls etcd or a store may be overtaken there by all others.
 */
final class SimRegions {

  private static final Instant BEGIN = Instant.parse("2030-01-01T00:00:00Z");
  private static final int DEEPEST = 6;

  final Random random;
  final Path dir;
  final List<SimRegion> regions = new ArrayList<>();
  SimMutant mutant = SimMutant.NONE;

  private final List<Actor> actors = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private long millis;
  private int depth;

  /** Takes turns, one at a time. */
  static final class Actor {
    private final Supplier<Duration> turn;
    private long due;
    private long begun;
    private boolean busy;
    private boolean woken;

    Actor(Supplier<Duration> turn) {
      this.turn = turn;
    }

    void wake() {
      woken = true;
    }

    boolean isBusySince(long time) {
      return busy && begun <= time;
    }
  }

  SimRegions(long seed, Path dir) {
    this.random = new Random(seed);
    this.dir = dir;
  }

  Actor every(Supplier<Duration> turn) {
    Actor actor = new Actor(turn);
    actors.add(actor);
    return actor;
  }

  long millis() {
    return millis;
  }

  Instant now() {
    return BEGIN.plusMillis(millis);
  }

  SimRegion at(String url) {
    return regions.stream().filter(region -> region.url().equals(url)).findAny().orElseThrow();
  }

  /** Lets time pass, in which all who are not waiting for this caller take their turns. */
  void pass(long duration) {
    long end = millis + duration;
    depth++;
    try {
      while (depth <= DEEPEST) {
        Actor next = next(end);
        if (next == null || millis > end) {
          break;
        }
        run(next);
      }
    } finally {
      depth--;
    }
    millis = Math.max(millis, end);
  }

  /** Null if nobody is due by then. */
  private Actor next(long end) {
    Actor next = null;
    long first = end + 1;
    for (Actor actor : actors) {
      long due = actor.woken ? 0 : actor.due;
      if (!actor.busy && due < first) {
        next = actor;
        first = due;
      }
    }
    return next;
  }

  private void run(Actor actor) {
    millis = Math.max(millis, actor.woken ? 0 : actor.due);
    actor.woken = false;
    actor.busy = true;
    actor.begun = millis;
    try {
      long pause = actor.turn.get().toMillis();
      actor.due = millis + Math.max(1, pause);
    } finally {
      actor.busy = false;
    }
  }

  /** The time of a call. */
  void call(boolean slow) {
    if (random.nextInt(slow ? 4 : 20) == 0) {
      pass(random.nextInt(slow ? 3000 : 30));
    }
  }

  void log(String event) {
    events.add(millis + " ms: " + event);
  }

  void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise + "\n" + String.join("\n", events));
    }
  }

  static E2dException failure(ErrorCode code, String what) {
    return new E2dException(code, "sim", "", what);
  }
}
