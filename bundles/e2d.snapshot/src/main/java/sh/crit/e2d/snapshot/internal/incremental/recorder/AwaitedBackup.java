package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;

/**
 * Buffers changes while the backup that they will follow is being taken. A large backup takes so
 * long that etcd may compact those changes before the backup is complete. If buffering fails, the
 * changes are requested from etcd later. Not thread-safe.
 */
public final class AwaitedBackup {
  private static final Logger LOG = LoggerFactory.getLogger(AwaitedBackup.class);

  /** Limits the chunks (stored batches of changes) that pile up if the backup never completes. */
  private static final int MAX_CHUNKS = 1_000;

  private final Recorder.Sources sources;
  private final InstantSource clock;
  private final ChainRecording.RecentTimes times;
  private Optional<ChainWatch> watch = Optional.empty();

  AwaitedBackup(Recorder.Sources sources, InstantSource clock, ChainRecording.RecentTimes times) {
    this.sources = sources;
    this.clock = clock;
    this.times = times;
  }

  /** Starts buffering changes, unless already started. Must be called before the backup begins. */
  void start() {
    if (watch.isEmpty()) {
      try (Catalog catalog = sources.store().open()) {
        watch = Optional.of(ChainWatch.provisional(sources, clock, times, catalog.listing()));
      } catch (E2dException e) {
        LOG.debug("the changes during the next backup are not kept", e);
      }
    }
  }

  /** Buffers changes for the given time, and returns how long to wait before the next call. */
  Duration turn(Duration time) {
    start();
    if (watch.isEmpty()) {
      return time;
    }
    try {
      watch.get().collect(time, () -> 0);
      if (watch.get().isDue()) {
        try (Catalog catalog = sources.store().open()) {
          watch.get().store(catalog);
        }
      }
      if (watch.get().chain().chunks() < MAX_CHUNKS) {
        return Duration.ZERO;
      }
    } catch (E2dException e) {
      LOG.debug("the changes during the next backup are no longer kept", e);
    }
    discard();
    return time;
  }

  /** Hands over the buffering watch, if that watch has all changes after the given backup. */
  public Optional<ChainWatch> takeFor(Entry backup) throws E2dException {
    return watch.isPresent() && watch.get().covers(backup) ? take() : Optional.empty();
  }

  private Optional<ChainWatch> take() {
    Optional<ChainWatch> taken = watch;
    watch = Optional.empty();
    return taken;
  }

  /** Stops buffering, and deletes the stored chunks. */
  void discard() {
    take().ifPresent(ChainWatch::abandon);
  }

  /**
   * Stops buffering without accessing the store. Chunks that were already stored are deleted later,
   * when the store is pruned.
   */
  void end() {
    take().ifPresent(ChainWatch::close);
  }
}
