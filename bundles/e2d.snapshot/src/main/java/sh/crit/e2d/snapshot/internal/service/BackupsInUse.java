package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.delta.Point;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * The backups that are not deleted to make room, because this node works with them. That work takes
 * room itself, and is often about the oldest backup. Any thread.
 */
final class BackupsInUse {
  /** The time to confirm a plan, or to make the backup before a restore. */
  private static final Duration PLANNED = Duration.ofMinutes(30);

  private final Supplier<Duration> elapsed;
  private final List<Set<String>> held = new CopyOnWriteArrayList<>();
  private final Map<String, Duration> planned = new ConcurrentHashMap<>();

  BackupsInUse(Supplier<Duration> elapsed) {
    this.elapsed = elapsed;
  }

  /** Keeps a state for a while, because somebody has asked for it. */
  void plan(Point state) {
    ids(state).forEach(id -> planned.put(id, elapsed.get()));
  }

  <T> T during(Point state, Failures.Attempt<T> work) throws E2dException {
    Runnable release = hold(ids(state));
    try {
      return work.run();
    } finally {
      release.run();
    }
  }

  /** Keeps backups until the result is run. */
  Runnable hold(Set<String> ids) {
    held.add(ids);
    return () -> held.remove(ids);
  }

  boolean contains(String id) {
    Duration ended = elapsed.get().minus(PLANNED);
    planned.values().removeIf(since -> since.compareTo(ended) < 0);
    return planned.containsKey(id) || held.stream().anyMatch(ids -> ids.contains(id));
  }

  private static Set<String> ids(Point state) {
    Set<String> ids = new HashSet<>(state.chain().bases());
    ids.add(state.chain().base().id());
    return ids;
  }
}
