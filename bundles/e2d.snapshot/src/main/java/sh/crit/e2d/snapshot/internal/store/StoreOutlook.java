package sh.crit.e2d.snapshot.internal.store;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.RestorePace;
import sh.crit.e2d.snapshot.internal.catalog.RestoreSize;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Span;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Spans;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Determines on request what can be restored, how long a restore would take, and how much traffic
 * the backup store has. The store and the other nodes are queried concurrently, because either may
 * hang. Thread-safe.
 */
public final class StoreOutlook {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOutlook.class);

  private final Timing timing;
  private final Answer<BackupOutlook.Restorable> restorable;
  private final Answer<BackupOutlook.Traffic> traffic;

  /** Lists the backups, and updates the backup status from the listing. */
  public interface Lister {
    Listing list(Catalog catalog) throws E2dException;
  }

  public StoreOutlook(
      KnownStore known, Lister lister, Spans spans, ClusterTraffic cluster, Timing timing) {
    this.timing = timing;
    this.restorable = new Answer<>(() -> read(known, lister, spans));
    this.traffic = new Answer<>(() -> Optional.of(cluster.total()));
  }

  /** See {@link sh.crit.e2d.internal.snapshot.Snapshots#outlook}. */
  public BackupOutlook get(Duration age, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    restorable.refresh(age);
    traffic.refresh(age);
    return new BackupOutlook(restorable.await(end), traffic.await(end));
  }

  private static Optional<BackupOutlook.Restorable> read(
      KnownStore known, Lister lister, Spans spans) {
    try (Catalog catalog = known.open()) {
      Listing listing = lister.list(catalog);
      if (listing.best().isEmpty()) {
        return Optional.empty();
      }
      Entry newest = listing.best().get();
      Optional<Span> span =
          spans
              .latest(catalog, listing, known.clock().instant())
              .filter(found -> found.lastRevision() > found.firstRevision());
      RestoreSize size =
          RestoreSize.of(
              newest,
              ChainFolder.list(catalog, newest.id()).widest(),
              span.map(Span::lastRevision).orElse(0L));
      Optional<RestorePace> pace = RestorePace.read(catalog);
      return Optional.of(
          new BackupOutlook.Restorable(
              HumanText.time(known.clock().instant()),
              span.map(Span::firstSecond).orElse(""),
              span.map(Span::lastSecond).orElse(""),
              size.changeBytes(),
              pace.map(tested -> tested.untilServing(size).toMillis()).orElse(0L),
              pace.map(RestorePace::time).orElse(""),
              spans.missingKeys(listing)));
    } catch (E2dException e) {
      LOG.debug("the store does not tell what can be restored", e);
      return Optional.empty();
    }
  }

  /** Caches the last result of a query. Only one query runs at a time. */
  private final class Answer<T> {
    private final Supplier<Optional<T>> question;
    private volatile Optional<T> last = Optional.empty();
    private Optional<Duration> asked = Optional.empty();
    private boolean open;

    Answer(Supplier<Optional<T>> question) {
      this.question = question;
    }

    synchronized void refresh(Duration age) {
      Duration now = timing.elapsed();
      if (!open && asked.filter(then -> now.minus(then).compareTo(age) < 0).isEmpty()) {
        open = true;
        asked = Optional.of(now);
        timing.after(Duration.ZERO, this::ask);
      }
    }

    private void ask() {
      Loop.once(
          "the collection of backup statistics",
          Loop.UNLIMITED,
          LOG::error,
          () -> last = question.get());
      synchronized (this) {
        open = false;
        notifyAll();
      }
    }

    synchronized Optional<T> await(long endNanos) {
      try {
        while (open && endNanos - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return last;
    }
  }
}
