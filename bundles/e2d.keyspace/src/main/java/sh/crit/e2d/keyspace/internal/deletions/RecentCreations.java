package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Counts how many keys each directory (key prefix) has gained in the last 30 to 60 minutes. A queue
 * can lose that many keys again without this counting as a mass deletion.
 */
final class RecentCreations {
  private static final long PERIOD = Duration.ofMinutes(30).toMillis();
  private static final int MAX_DIRECTORIES = 1024;

  /** The counts by directory, ordered by their last growth, oldest first. */
  private final Map<String, Count> counts = new LinkedHashMap<>();

  private long period;

  private static final class Count {
    long earlier;
    long current;
  }

  void add(String path) {
    for (String directory : KeyPaths.directories(path)) {
      Count count = Objects.requireNonNullElseGet(counts.remove(directory), Count::new);
      count.current++;
      counts.put(directory, count);
      if (counts.size() > MAX_DIRECTORIES) {
        forgetOne();
      }
    }
  }

  /**
   * Evicts a directory, preferably a small one, so that many directories of a few keys each cannot
   * push out the backlog of a queue.
   */
  private void forgetOne() {
    counts.remove(
        counts.keySet().stream()
            .limit(MAX_DIRECTORIES / 2)
            .filter(directory -> in(directory) < DeletedKeys.MANY / 2)
            .findFirst()
            .orElse(counts.keySet().iterator().next()));
  }

  void subtract(DeletedKeys keys) {
    for (String directory : KeyPaths.directories(keys.prefix())) {
      Count count = counts.get(directory);
      if (count != null) {
        long ofEarlier = Math.min(count.earlier, keys.count());
        count.earlier -= ofEarlier;
        count.current = Math.max(0, count.current - (keys.count() - ofEarlier));
      }
    }
  }

  long in(String directory) {
    Count count = counts.get(directory);
    return count == null ? 0 : count.earlier + count.current;
  }

  void age(long now) {
    if (now / PERIOD != period) {
      period = now / PERIOD;
      for (Count count : counts.values()) {
        count.earlier = count.current;
        count.current = 0;
      }
    }
    counts.values().removeIf(count -> count.earlier + count.current == 0);
  }
}
