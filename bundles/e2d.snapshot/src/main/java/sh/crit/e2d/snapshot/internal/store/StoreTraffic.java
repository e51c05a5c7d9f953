package sh.crit.e2d.snapshot.internal.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.spi.storage.Store;

/**
 * Counts this node's traffic with its backup store during the last 24 hours, and saves the counts
 * in a file. Thread-safe.
 *
 * <p>For a cloud store, each HTTP request counts, including upload parts, listing pages and
 * retries. For a directory, each store operation counts. The byte counts cover the contents of
 * objects, but not headers, listings, repeated uploads or the copy to snapshot.file. A standby's
 * requests to its primary's store are not counted. The counts are saved every 5 minutes, and when
 * the node stops.
 */
public final class StoreTraffic {
  private static final Logger LOG = LoggerFactory.getLogger(StoreTraffic.class);
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
  private static final long SLOT_SECONDS = Duration.ofMinutes(10).toSeconds();

  private final String url;
  private final Path file;
  private final InstantSource clock;
  private final Lock saving = new ReentrantLock();
  private final NavigableMap<Long, Count> slots = new TreeMap<>();
  private long since;

  /** The number of requests, and the bytes of object content that were transferred. */
  record Count(long requests, long uploaded, long downloaded) {
    static final Count NONE = new Count(0, 0, 0);

    Count plus(Count more) {
      return new Count(
          requests + more.requests, uploaded + more.uploaded, downloaded + more.downloaded);
    }
  }

  /**
   * The counts of the last 24 hours, as nodes send them to each other. Later e2d versions may only
   * add fields.
   *
   * @param seconds how much of that time the counts cover
   */
  record Day(Count count, long seconds) {
    Day {
      Objects.requireNonNull(count);
      seconds = Math.max(0, Math.min(DAY_SECONDS, seconds));
    }

    boolean isWhole() {
      return seconds == DAY_SECONDS;
    }

    Day plus(Day other) {
      return new Day(count.plus(other.count), Math.min(seconds, other.seconds));
    }
  }

  /** The content of the file. Times are seconds since 1970. */
  private record Saved(String url, long since, Map<Long, Count> slots) {}

  StoreTraffic(String url, Path file, InstantSource clock) {
    this.url = url;
    this.file = file;
    this.clock = clock;
    this.since = clock.instant().getEpochSecond();
    try {
      String text = Files.readString(file);
      Saved saved = Gsons.COMPACT.fromJson(text, Saved.class);
      if (url.equals(saved.url())) {
        slots.putAll(Map.copyOf(saved.slots()));
        since = Math.min(since, saved.since());
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("the traffic of the store is counted from now on", e);
    }
  }

  /** Wraps a store so that its traffic is counted, if {@code opened} is this node's store URL. */
  Store counted(String opened, Store store) {
    if (!opened.equals(url)) {
      return store;
    }
    Runnable request = () -> add(new Count(1, 0, 0));
    boolean countsItself = store.countRequests(request);
    return new ProgressStore(
        store,
        new ProgressStore.Listener() {
          @Override
          public void progressed(Duration timeout) {}

          @Override
          public void called() {
            if (!countsItself) {
              request.run();
            }
          }

          @Override
          public void transferred(long uploaded, long downloaded) {
            add(new Count(0, uploaded, downloaded));
          }
        });
  }

  private synchronized void add(Count more) {
    slots.merge(clock.instant().getEpochSecond() / SLOT_SECONDS * SLOT_SECONDS, more, Count::plus);
  }

  Day lastDay() {
    Saved now = current();
    return new Day(
        now.slots().values().stream().reduce(Count.NONE, Count::plus),
        clock.instant().getEpochSecond() - now.since());
  }

  /**
   * Returns the current counts, after dropping those that are older than a day, or in the future
   * because of a wrong clock.
   */
  private synchronized Saved current() {
    long now = clock.instant().getEpochSecond();
    slots.keySet().removeIf(slot -> slot <= now - DAY_SECONDS || slot > now + SLOT_SECONDS);
    since = Math.min(since, now);
    return new Saved(url, since, new TreeMap<>(slots));
  }

  /** Writes the file, unless its directory is gone or an earlier call still waits for the disk. */
  public void save() {
    if (!saving.tryLock()) {
      return;
    }
    try {
      String text = Gsons.COMPACT.toJson(current());
      if (Files.isDirectory(file.getParent())) {
        DurableFile.replaceUnsynced(file, text);
      }
    } catch (IOException e) {
      LOG.debug("the traffic of the store is not saved", e);
    } finally {
      saving.unlock();
    }
  }
}
