package sh.crit.e2d.db.internal.cache;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.cache.Live;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;
import sh.crit.e2d.db.internal.txn.RowChecksum;
import sh.crit.e2d.db.internal.txn.Scope;
import sh.crit.e2d.db.internal.watch.Revision;

/** One row in memory. */
public final class LiveRow<T> implements Live<T>, CacheUpdater.Rows {
  private static final Logger LOGGER = LoggerFactory.getLogger(LiveRow.class);

  private final OpenTable table;
  private final Scope scope;
  private final Class<T> type;
  private final T otherwise;
  private final ByteString key;
  private final CacheUpdater follower;

  /**
   * The listeners. They are called while holding this list's monitor, so that each listener sees
   * all values in order.
   */
  private final List<Consumer<T>> listeners = new ArrayList<>();

  private volatile T row;
  private volatile long revision;

  /** Reads the row that has the same key as {@code otherwise}, and keeps it up to date. */
  public LiveRow(OpenTable table, Scope scope, Class<T> type, T otherwise) {
    this.table = table;
    this.scope = scope;
    this.type = type;
    this.otherwise = otherwise;
    this.key = table.model().keyOf(table.codec().document(otherwise));
    this.row = otherwise;
    this.follower = new CacheUpdater(table, KeyRange.of(table.row(key)), scope, this);
    follower.start();
  }

  /** The row as it was read from etcd. */
  private record Now(CacheUpdater.Present at, Optional<KeyValue> row) {}

  @Override
  public CacheUpdater.Present load() {
    Now now = scope.read(table, this::read);
    set(now.row(), now.at().revision());
    return now.at();
  }

  private Now read(Reader reader) {
    Optional<KeyValue> found =
        reader.keys(table, List.of(table.row(key))).get(0).getKvsList().stream().findFirst();
    return new Now(
        new CacheUpdater.Present(
            reader.revision(), reader.cluster(), RowChecksum.of(found.stream().toList())),
        found);
  }

  @Override
  public void apply(Revision next) {
    for (Event event : next.events()) {
      boolean exists = event.getType() == EventType.PUT;
      set(exists ? Optional.of(event.getKv()) : Optional.empty(), next.number());
    }
    revision = next.number();
  }

  private void set(Optional<KeyValue> stored, long since) {
    T now =
        stored
            .map(kv -> type.cast(table.codec().object(table.codec().decode(key, kv.getValue()))))
            .orElse(otherwise);
    synchronized (listeners) {
      boolean same = now.equals(row);
      row = now;
      revision = since;
      if (!same) {
        // Iterate over a copy, because a listener may add another.
        List.copyOf(listeners).forEach(listener -> call(listener, now));
      }
    }
  }

  private void call(Consumer<T> listener, T now) {
    try {
      listener.accept(now);
    } catch (Throwable e) {
      LOGGER.error("a listener failed at a change of {}", table.model().name(), e);
    }
  }

  @Override
  public T get() {
    follower.throwIfClosed();
    return row;
  }

  @Override
  public void onChange(Consumer<T> listener) {
    synchronized (listeners) {
      listener.accept(get());
      listeners.add(listener);
    }
  }

  @Override
  public long revision() {
    return revision;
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
  public void close() {
    follower.close();
  }
}
