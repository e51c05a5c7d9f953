package sh.crit.e2d.keyspace.internal.deletions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks the revisions that delete many keys at once. Each is a mass deletion, however new its keys
 * are, unless it continues an earlier one or is a routine batch, as when a queue is drained
 * regularly.
 */
final class RangeDeletions {
  private static final int MAX = 64;

  /** The number of consecutive batches in a directory at which they become routine. */
  private static final int ROUTINE = 3;

  private static final Duration REMEMBERED = Duration.ofHours(1);

  private final List<Series> open = new ArrayList<>();

  /**
   * The batches of deletions seen in each directory. Path segments with digits are dropped from the
   * map key, because batches are often numbered.
   */
  private final Map<String, BatchHistory> habits = new LinkedHashMap<>();

  private record BatchHistory(int batches, DeletedKeys firstKey) {}

  /** Revisions that form one deletion, and how many keys were created nearby since it began. */
  private static final class Series {
    DeletedKeys keys;
    String directory;
    String surroundings;
    long createdInside;
    long createdAround;
    boolean routine;

    boolean isContinuedBy(DeletedKeys next) {
      if (KeyPaths.directories(next.prefix()).contains(directory)) {
        return 2 * createdInside < keys.count();
      }
      return KeyPaths.directories(next.prefix()).contains(surroundings)
          && 2 * createdAround < next.count();
    }

    Optional<MassDeletion> result() {
      return routine
          ? Optional.empty()
          : Optional.of(new MassDeletion(DeletionScope.prefix(keys.prefix()), keys));
    }
  }

  void created(String path) {
    for (Series series : open) {
      series.createdInside += path.startsWith(series.directory) ? 1 : 0;
      series.createdAround += path.startsWith(series.surroundings) ? 1 : 0;
    }
  }

  /** Processes a revision that has deleted many keys. */
  void deleted(
      DeletedKeys keys,
      DeletedKeys firstKey,
      RecentCreations recent,
      Consumer<MassDeletion> ended) {
    String surroundings = KeyPaths.surroundings(keys.prefix());
    boolean young = 2 * recent.in(surroundings) >= keys.count();
    for (Series series : open) {
      if (series.isContinuedBy(keys) && (young || !series.routine)) {
        series.keys = series.keys.plus(keys);
        return;
      }
    }
    Series series = new Series();
    series.keys = keys;
    series.directory = KeyPaths.directory(keys.prefix());
    series.surroundings = surroundings;
    series.routine = young && countBatch(series.directory, firstKey) >= ROUTINE;
    open.add(series);
    if (open.size() > MAX) {
      open.remove(0).result().ifPresent(ended);
    }
  }

  /**
   * Records a batch, and returns the number of consecutive batches in its directory. The count
   * restarts if the first key repeats: a queue has new keys in each batch, so these keys were
   * restored and deleted again.
   */
  private int countBatch(String directory, DeletedKeys firstKey) {
    String shape = directory.replaceAll("[^/:\\d]*+\\d[^/:]*+", "");
    BatchHistory last = habits.remove(shape);
    boolean follows = last != null && !last.firstKey().prefix().equals(firstKey.prefix());
    int batches = follows ? Math.min(ROUTINE, last.batches() + 1) : 1;
    habits.put(shape, new BatchHistory(batches, firstKey));
    if (habits.size() > MAX) {
      habits.remove(habits.keySet().iterator().next());
    }
    return batches;
  }

  /**
   * Adds a revision with only a few deletions to an open series, if it deletes the remaining keys
   * of that series. Returns whether it was added.
   */
  boolean takeRest(DeletedKeys keys) {
    for (Series series : open) {
      if (!series.routine
          && series.createdInside == 0
          && KeyPaths.directories(keys.prefix())
              .contains(KeyPaths.directory(series.keys.prefix()))) {
        series.keys = series.keys.plus(keys);
        return true;
      }
    }
    return false;
  }

  void settle(long now, Consumer<MassDeletion> ended) {
    Predicate<Series> over = series -> series.keys.isOlderThan(DeletedKeys.PAUSE, now);
    open.stream().filter(over).forEach(series -> series.result().ifPresent(ended));
    open.removeIf(over);
    habits.values().removeIf(habit -> habit.firstKey().isOlderThan(REMEMBERED, now));
  }

  Stream<MassDeletion> underWay() {
    return open.stream().flatMap(series -> series.result().stream());
  }
}
