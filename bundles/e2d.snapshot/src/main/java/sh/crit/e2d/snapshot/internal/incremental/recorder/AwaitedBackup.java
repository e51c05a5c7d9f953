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
 * Keeps the changes while the backup is made that they will follow. A large backup takes so long
 * that etcd may have compacted them by then. If keeping them fails, etcd is asked for them later.
 * One thread at a time.
 */
public final class AwaitedBackup {
  private static final Logger LOG = LoggerFactory.getLogger(AwaitedBackup.class);

  /** Limits the space that changes take which wait for a backup that does not come. */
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

  /** Begins to keep changes, unless it does already. This must precede the backup. */
  void start() {
    if (watch.isEmpty()) {
      try (Catalog catalog = sources.store().open()) {
        watch = Optional.of(ChainWatch.provisional(sources, clock, times, catalog.listing()));
      } catch (E2dException e) {
        LOG.debug("the changes during the next backup are not kept", e);
      }
    }
  }

  /** Keeps changes for some time, and returns the pause before the next turn. */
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

  /** Hands its watch over, if that has the changes after this backup. */
  public Optional<ChainWatch> takeFor(Entry backup) throws E2dException {
    return watch.isPresent() && watch.get().covers(backup) ? take() : Optional.empty();
  }

  private Optional<ChainWatch> take() {
    Optional<ChainWatch> taken = watch;
    watch = Optional.empty();
    return taken;
  }

  /** Stops, and deletes what it has stored. */
  void discard() {
    take().ifPresent(ChainWatch::abandon);
  }

  /** Stops without using the store. Pruning deletes what is left there. */
  void end() {
    take().ifPresent(ChainWatch::close);
  }
}
