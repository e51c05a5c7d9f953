package sh.crit.e2d.db.internal.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;
import sh.crit.e2d.db.internal.txn.RowChecksum;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.internal.watch.Revision;
import sh.crit.e2d.db.internal.watch.TableFeed;

/** Keeps the rows of a cache up to date, in a background thread. */
final class CacheUpdater implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(CacheUpdater.class);
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_MILLIS = 1000;

  /**
   * How long etcd may send nothing before the cache reports a problem. A member normally answers
   * every five seconds.
   */
  private static final Duration SILENCE = Duration.ofSeconds(12);

  private final OpenTable table;
  private final Scope scope;
  private final TableFeed feed;
  private final Rows rows;
  private volatile boolean closed;

  /** The {@link RowChecksum} of the whole range, including rows that a filter leaves out. */
  private long checksum;

  /** The {@code System.nanoTime} at which the rows were last known to match etcd. */
  private volatile long current;

  /** The last error of the thread, which is logged once; empty if there is none. */
  private volatile String lastError = "";

  /** The revision, cluster ID and checksum of the rows that were loaded from etcd. */
  record Present(long revision, long cluster, long checksum) {}

  /** The rows in memory. */
  interface Rows {
    /** Replaces the rows with those in etcd. */
    Present load();

    /** Applies the changes of a later revision. The list of changes may be empty. */
    void apply(Revision next);

    /** The revision of the rows. */
    long revision();
  }

  CacheUpdater(OpenTable table, KeyRange range, Scope scope, Rows rows) {
    this.table = table;
    this.scope = scope;
    this.rows = rows;
    this.feed =
        new TableFeed(
            scope.etcd(),
            table,
            range,
            0,
            at -> Pages.walk(scope.etcd(), range, at, false, RowChecksum::of) == checksum);
  }

  /** Reads the rows, and then follows their changes. */
  void start() {
    load();
    Thread thread = new Thread(this::follow, "e2db-cache " + table.model().name());
    thread.setDaemon(true);
    thread.start();
  }

  private void load() {
    Present now = rows.load();
    checksum = now.checksum();
    feed.restart(now.revision(), now.cluster());
    current = System.nanoTime();
  }

  private void follow() {
    boolean lost = false;
    while (!closed) {
      try {
        if (!lastError.isEmpty()) {
          scope.etcd().pause(PAUSE_MILLIS);
        }
        if (lost) {
          load();
          lost = false;
        }
        // Set the flag first, so that any failure causes a reload and no unreadable row is skipped.
        lost = true;
        feed.next(TURN_NANOS).ifPresent(this::apply);
        lost = false;
        lastError = "";
        if (feed.heard() - current > 0) {
          current = feed.heard();
        }
      } catch (E2dbException e) {
        failed(e);
      } catch (Throwable e) {
        // Keep this thread alive, or the rows would become outdated unnoticed.
        warn(e.toString());
      }
    }
  }

  private void apply(Revision next) {
    rows.apply(next);
    checksum += next.events().stream().mapToLong(RowChecksum::difference).sum();
  }

  private void failed(E2dbException failure) {
    if (failure.reason() == Reason.CLOSED) {
      closed = true;
    } else if (failure.reason() != Reason.COMPACTED) {
      warn(failure.getMessage());
    }
  }

  private void warn(String what) {
    if (!lastError.equals(what)) {
      lastError = what;
      LOGGER.warn(
          "a cache of {} stays at revision {} until this is resolved: {}",
          table.model().name(),
          rows.revision(),
          what);
    }
  }

  Duration age() {
    return Duration.ofNanos(Math.max(0, System.nanoTime() - current));
  }

  /** Why the rows are not kept up to date; empty if they are. */
  Optional<String> problem() {
    String error = lastError;
    Duration age = age();
    if (!error.isEmpty()) {
      return Optional.of(error);
    }
    return age.compareTo(SILENCE) > 0
        ? Optional.of("no member of etcd has answered for " + age.toSeconds() + " s")
        : Optional.empty();
  }

  TableFeed feed() {
    return feed;
  }

  void throwIfClosed() {
    if (closed) {
      throw new E2dbException(
          Reason.CLOSED, table.model().name(), "the cache is closed; open another");
    }
  }

  @Override
  public void close() {
    closed = true;
    feed.close();
  }
}
