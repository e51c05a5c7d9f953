package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.TableOptions;
import sh.crit.e2d.db.internal.codec.RowCodec;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.key.Layout;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.model.TableModel;
import sh.crit.e2d.db.internal.schema.TableState;

/**
 * An open table: its model, its keys in etcd, and its last known state. Safe for use by several
 * threads.
 */
public final class OpenTable {
  /**
   * The row size that is assumed until rows are read. It is large, to keep the first page small.
   */
  private static final int UNKNOWN_ROW_BYTES = 4096;

  private static final List<String> NO_SECRET = List.of("");

  private final TableModel model;
  private final Layout layout;
  private final RowCodec codec;
  private final ByteString rows;
  private final TableOptions options;
  private final AtomicReference<LastSeen> seen = new AtomicReference<>(LastSeen.NEVER);
  private volatile TableState state;
  private volatile Sequence sequence;
  private volatile boolean dropped;
  private volatile int connection;
  private volatile Consumer<Instant> expiryListener = time -> {};

  /** The rows' values for the unique constraints that are still being built; null until needed. */
  private final AtomicReference<FutureTask<UniqueValues>> uniqueValues = new AtomicReference<>();

  private final RangeEnds ends = new RangeEnds();
  private volatile int rowBytes = UNKNOWN_ROW_BYTES;

  /**
   * The state of the auto-increment sequence: the last number that was assigned to a row.
   *
   * @param revision the revision at which the sequence was written; 0 if it was never written
   */
  public record Sequence(long last, long revision) {}

  public OpenTable(TableModel model, Layout layout, RowCodec codec, TableState state) {
    this(model, layout, codec, state, TableOptions.none());
  }

  public OpenTable(
      TableModel model, Layout layout, RowCodec codec, TableState state, TableOptions options) {
    this.options = options;
    this.model = model;
    this.layout = layout;
    this.codec = codec;
    this.rows = layout.rows(model.name());
    this.state = state;
  }

  public TableModel model() {
    return model;
  }

  public RowCodec codec() {
    return codec;
  }

  public TableOptions options() {
    return options;
  }

  public LastSeen seen() {
    return seen.get();
  }

  /**
   * Records the cluster and revision at which the table was last seen, unless another thread has
   * detected a restore meanwhile.
   */
  public void seen(LastSeen now) {
    seen.updateAndGet(last -> last.restores() == now.restores() ? now : last);
  }

  /** Records that the cluster has reached a revision. */
  public void seenAt(long revision) {
    seen.updateAndGet(last -> last.atLeast(revision));
  }

  /**
   * Records the cluster and revision at which the table was seen after a restore, and discards the
   * cached values that the restore may have invalidated. If several threads detect a restore, only
   * the first one counts it.
   */
  public void restored(LastSeen now) {
    sequence = null;
    uniqueValues.set(null);
    seen.updateAndGet(last -> last.restores() == now.restores() ? now.restored() : last);
  }

  /** Returns the {@linkplain Etcd#connection connection} on which the description was last read. */
  public int connection() {
    return connection;
  }

  /**
   * Records the connection on which the table's description was read. After a reconnect, discards
   * the cached unique values, which a restore may have changed.
   */
  public void connection(int current) {
    if (current != connection) {
      uniqueValues.set(null);
    }
    connection = current;
  }

  public RangeEnds ends() {
    return ends;
  }

  /** Returns the last known state of the table's description in etcd. */
  public TableState state() {
    return state;
  }

  /** Stores a newer state. */
  public void state(TableState newer) {
    if (!hasNewUnique(newer) || !newer.building().equals(state.building())) {
      uniqueValues.set(null);
    }
    state = newer;
  }

  /** Whether the table was dropped through this object, so that its next use creates it again. */
  public boolean dropped() {
    return dropped;
  }

  /** Records that the table was dropped through this object, or created again. */
  public void dropped(boolean now) {
    sequence = null;
    dropped = now;
  }

  /** Returns the key of the table's description. */
  public ByteString description() {
    return layout.table(model.name());
  }

  /** Returns the key prefix of the table's rows. */
  public ByteString rows() {
    return rows;
  }

  /** Returns the key of a row. */
  public ByteString row(ByteString key) {
    return rows.concat(key);
  }

  /** Returns the prefix of all entries of an index, for all secrets. */
  public ByteString index(IndexModel index) {
    return index.unique()
        ? layout.unique(model.name(), index.name())
        : layout.index(model.name(), index.name());
  }

  /** Returns the prefix of an index's entries. An encrypted index has one prefix per secret. */
  public ByteString index(IndexModel index, String secret) {
    return index.encrypted() ? Layout.ofSecret(index(index), secret) : index(index);
  }

  /** Returns the keys of a row's entries in an index. The secret applies to encrypted indexes. */
  public List<ByteString> places(
      IndexModel index, String secret, ByteString key, Map<String, Object> document) {
    ByteString prefix = index(index, secret);
    return index.values(document, (field, part) -> codec.hide(secret, field, part)).stream()
        .map(prefix::concat)
        .map(place -> index.unique() ? place : place.concat(key))
        .toList();
  }

  /** Returns the key of the auto-increment sequence. */
  public ByteString sequenceKey() {
    return layout.sequence(model.name());
  }

  /** Returns the key that is written whenever a row or an index entry is deleted. */
  public ByteString removals() {
    return layout.removals(model.name());
  }

  /** Returns the key prefix under which clients that write expiry times publish their clocks. */
  public ByteString clocks() {
    return layout.clocks(model.name());
  }

  /** Returns the time at which a row expires; empty if it never expires. */
  public Optional<Instant> expiry(Map<String, Object> document) {
    return model.expires().map(field -> (String) document.get(field.name())).map(Instant::parse);
  }

  /** Sets the listener that is notified of an expiry time before a transaction commits it. */
  public void beforeExpiryWrite(Consumer<Instant> listener) {
    expiryListener = listener;
  }

  void announceExpiry(Instant time) {
    expiryListener.accept(time);
  }

  /**
   * Returns the last known sequence, or null if it was never read. An outdated value is harmless,
   * because a commit checks that the sequence in etcd is unchanged.
   */
  Sequence sequence() {
    return sequence;
  }

  void sequence(Sequence seen) {
    sequence = seen;
  }

  /** Returns the approximate size of a row. */
  public int rowBytes() {
    return rowBytes;
  }

  /** Updates the estimated size of a row. */
  public void sawRows(long bytes, int count) {
    if (count > 0) {
      rowBytes =
          (int) Math.max(1, Math.min(Integer.MAX_VALUE, (rowBytes + 3 * (bytes / count)) / 4));
    }
  }

  /** Returns all indexes, including those that only applications with a newer model use. */
  public List<IndexModel> indexes(TableState at) {
    List<IndexModel> others = at.others().indexes();
    return others.isEmpty()
        ? model.indexes()
        : Stream.concat(model.indexes().stream(), others.stream()).toList();
  }

  /** Returns all index entries of a row with their content. */
  public Map<ByteString, ByteString> entries(
      TableState at, ByteString key, Map<String, Object> document, ByteString bytes) {
    Map<ByteString, ByteString> entries = new LinkedHashMap<>();
    for (IndexModel index : indexes(at)) {
      ByteString value = index.holds() == Index.Holds.ROW ? bytes : key;
      for (String secret : secrets(at, index)) {
        places(index, secret, key, document).forEach(place -> entries.put(place, value));
      }
    }
    return entries;
  }

  private static List<String> secrets(TableState at, IndexModel index) {
    return index.encrypted() ? at.secrets() : NO_SECRET;
  }

  /** Whether there are unique constraints whose entries are not complete yet. */
  public boolean hasNewUnique(TableState at) {
    return newUnique(at).findAny().isPresent();
  }

  private Stream<IndexModel> newUnique(TableState at) {
    return indexes(at).stream()
        .filter(index -> index.unique() && at.building().contains(index.name()));
  }

  /**
   * Returns the keys of a row's entries in the unique constraints that are still being built.
   *
   * @param document the row's fields; null if the row does not exist
   */
  Set<ByteString> newUnique(TableState at, ByteString key, Map<String, Object> document) {
    Set<ByteString> places = new LinkedHashSet<>();
    if (document != null) {
      newUnique(at)
          .forEach(index ->
              secrets(at, index)
                  .forEach(secret -> places.addAll(places(index, secret, key, document))));
    }
    return places;
  }

  /**
   * Returns the rows' values for the incomplete unique constraints. The rows are read at the first
   * call.
   */
  UniqueValues uniqueValues(Etcd etcd, TableState at) {
    var own = new FutureTask<>(() -> new UniqueValues(etcd, this, at));
    FutureTask<UniqueValues> first = uniqueValues.updateAndGet(one -> one == null ? own : one);
    // One thread reads the rows, and all threads share its result or its failure.
    first.run();
    try {
      return first.get();
    } catch (ExecutionException e) {
      uniqueValues.compareAndSet(first, null);
      throw (RuntimeException) e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(
          Reason.UNAVAILABLE, model.name(), "interrupted while its rows were read", e);
    }
  }

  /**
   * Returns the key of the row to which an index entry belongs.
   *
   * @param value the entry's content: a copy of the row, or the row's key. After an index has
   *     switched from one form to the other, both forms exist until all entries are rewritten
   */
  public ByteString owner(ByteString value) {
    try {
      return model.keyOf(codec.decode(value));
    } catch (E2dbException e) {
      if (e.reason() == Reason.BAD_DATA && KeyBytes.isKey(value)) {
        return value;
      }
      throw e;
    }
  }

  /** Whether the row's values produce the given index entry. */
  public boolean hasEntry(TableState at, KeyValue row, ByteString entry) {
    ByteString key = row.getKey().substring(rows.size());
    return entries(at, key, codec.decode(key, row.getValue()), row.getValue()).containsKey(entry);
  }

  /** Whether a key belongs to a unique constraint. */
  public boolean isUnique(ByteString entry) {
    return indexOf(entry).filter(IndexModel::unique).isPresent();
  }

  /** Returns the index to which an entry belongs; empty for other keys. */
  public Optional<IndexModel> indexOf(ByteString entry) {
    return indexes(state).stream().filter(index -> entry.startsWith(index(index))).findFirst();
  }

  /** Returns the row type and the name of an entry's index, for error messages. */
  String subject(ByteString entry) {
    return model.typeName() + "." + indexOf(entry).map(IndexModel::name).orElse("");
  }

  /** Returns the range of all keys with a prefix. */
  public static KeyRange below(ByteString prefix) {
    return new KeyRange(prefix, KeyBytes.endOf(prefix));
  }
}
