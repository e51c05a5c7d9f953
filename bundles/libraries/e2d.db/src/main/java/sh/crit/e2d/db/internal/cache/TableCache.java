package sh.crit.e2d.db.internal.cache;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.cache.View;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.query.Binder;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.RowChecksum;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.internal.watch.Revision;

/** A cache that keeps a table's rows in memory and up to date. */
public final class TableCache<T> implements Cache<T>, CacheUpdater.Rows {
  private static final int PAGE_BYTES = 2 << 20;
  private static final int MIN_ROWS = 16;

  /** How long to wait for changes from the watch before etcd is asked whether there are any. */
  private static final long CHANGES_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final OpenTable table;
  private final Scope scope;
  private final CacheUpdater follower;
  private final Mirror mirror;
  private final View<T> view;
  private final ReentrantReadWriteLock mutex = new ReentrantReadWriteLock();
  private final Condition moved = mutex.writeLock().newCondition();

  /** Reads the rows that match the filter, and keeps them up to date. */
  public TableCache(OpenTable table, Scope scope, Filter<T> filter) {
    this.table = table;
    this.scope = scope;
    this.mirror = new Mirror(table, new Binder(table.model()).bind(filter));
    this.view = new MirrorView<>(table, mirror);
    this.follower = new CacheUpdater(table, OpenTable.below(table.rows()), scope, this);
    follower.start();
  }

  @Override
  public CacheUpdater.Present load() {
    All now = scope.read(table, this::readAll);
    change(now.at().revision(), () -> mirror.replace(now.rows()));
    return now.at();
  }

  @Override
  public void apply(Revision next) {
    // The cache may already have advanced beyond this revision, after confirming that nothing
    // changed.
    change(Math.max(revision(), next.number()), () -> mirror.apply(next.events()));
  }

  /** All rows as they were read from etcd. */
  private record All(CacheUpdater.Present at, List<KeyValue> rows) {}

  private All readAll(Reader reader) {
    List<KeyValue> all = new ArrayList<>();
    KeyRange left = OpenTable.below(table.rows());
    boolean more = true;
    while (more) {
      RangeResponse page =
          reader
              .ranges(
                  table,
                  List.of(
                      RangeRequest.newBuilder()
                          .setKey(left.from())
                          .setRangeEnd(left.to())
                          .setLimit(Math.max(MIN_ROWS, PAGE_BYTES / table.rowBytes()))))
              .get(0);
      table.sawRows(page.getSerializedSize(), page.getKvsCount());
      all.addAll(page.getKvsList());
      more = page.getMore();
      if (more) {
        left = new KeyRange(KeyBytes.after(all.get(all.size() - 1).getKey()), left.to());
      }
    }
    return new All(
        new CacheUpdater.Present(reader.revision(), reader.cluster(), RowChecksum.of(all)), all);
  }

  private void change(long revision, Runnable work) {
    mutex.writeLock().lock();
    try {
      work.run();
      mirror.revision(revision);
      moved.signalAll();
    } finally {
      mutex.writeLock().unlock();
    }
  }

  @Override
  public <R> R read(Function<View<T>, R> work) {
    mutex.readLock().lock();
    try {
      follower.throwIfClosed();
      return work.apply(view);
    } finally {
      mutex.readLock().unlock();
    }
  }

  @Override
  public long revision() {
    return mirror.revision();
  }

  @Override
  public Duration age() {
    return follower.age();
  }

  @Override
  public Optional<String> problem() {
    return follower.problem();
  }

  @Override
  public Optional<T> get(Object... key) {
    return read(now -> now.get(key));
  }

  @Override
  public List<T> list(Query<T> query) {
    return read(now -> now.list(query));
  }

  @Override
  public long count(Query<T> query) {
    return read(now -> now.count(query));
  }

  @Override
  public boolean awaitRevision(long revision, Duration timeout) {
    long end = ArgumentChecks.end(timeout, "Cache.awaitRevision");
    while (true) {
      follower.throwIfClosed();
      long left = end - System.nanoTime();
      long now = awaitChange(revision, Math.min(left, CHANGES_NANOS));
      boolean reached = now >= revision && !follower.feed().isOutdated();
      if (reached || left <= 0) {
        return reached;
      }
      confirm(now);
    }
  }

  private long awaitChange(long wanted, long nanos) {
    mutex.writeLock().lock();
    try {
      long left = nanos;
      while (mirror.revision() < wanted && left > 0) {
        left = moved.awaitNanos(left);
      }
      return mirror.revision();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(
          Reason.UNAVAILABLE, table.model().name(), "interrupted while waiting for changes", e);
    } finally {
      mutex.writeLock().unlock();
    }
  }

  private void confirm(long since) {
    Optional<Long> now = follower.feed().unchanged(since);
    if (now.isEmpty()) {
      // The table's schema may have changed. Any read checks for that, and reloads the schema.
      scope.read(table, reader -> reader.keys(table, List.of(table.removals())));
      return;
    }
    mutex.writeLock().lock();
    try {
      if (mirror.revision() == since) {
        mirror.revision(now.get());
      }
    } finally {
      mutex.writeLock().unlock();
    }
  }

  @Override
  public void close() {
    follower.close();
    change(mirror.revision(), () -> mirror.replace(List.of()));
  }
}
