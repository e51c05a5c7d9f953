package sh.crit.e2d.db.internal.cache;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.query.BoundFilter;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;

/**
 * An in-memory copy of the rows that match a filter, and of their index entries, under the same
 * keys as in etcd. Not thread-safe: callers must hold the cache's lock.
 */
final class Mirror implements Reader {
  private final OpenTable table;

  /**
   * The state of the table's indexes and secrets. A unique index with duplicates is marked as still
   * building, so that queries avoid it.
   */
  private TableState state;

  private final BoundFilter condition;
  private final NavigableMap<ByteString, KeyValue> keys = new TreeMap<>(KeyBytes.ORDER);

  /** The decoded objects of rows that were requested, if they are immutable. */
  private final Map<ByteString, Object> objects = new ConcurrentHashMap<>();

  private volatile long revision;

  Mirror(OpenTable table, BoundFilter condition) {
    this.table = table;
    // All indexes start out complete in the mirror, even those that are still being built in etcd.
    this.state =
        new TableState(
            0,
            Set.of(),
            table.codec().seals() ? List.of(table.codec().secret()) : List.of(),
            TableState.Others.NONE);
    this.condition = condition;
  }

  @Override
  public TableState state(OpenTable of) {
    return state;
  }

  @Override
  public long revision() {
    return revision;
  }

  void revision(long now) {
    revision = now;
  }

  /**
   * A row with its index entries. Rows are decoded before the mirror is changed, so that a failure
   * leaves the mirror consistent.
   */
  private record DecodedRow(KeyValue row, Map<ByteString, ByteString> entries) {}

  /** Replaces all rows. */
  void replace(List<KeyValue> rows) {
    List<DecodedRow> fresh = read(rows.stream());
    keys.clear();
    state = state.withBuilding(Set.of());
    objects.clear();
    fresh.forEach(this::put);
  }

  /** Applies the changes of one transaction. */
  void apply(List<Event> events) {
    List<DecodedRow> fresh =
        read(events.stream().filter(event -> event.getType() == EventType.PUT).map(Event::getKv));
    // Remove all old entries first, because a row may take over another row's unique value.
    events.forEach(event -> remove(event.getKv().getKey()));
    fresh.forEach(this::put);
  }

  private List<DecodedRow> read(Stream<KeyValue> rows) {
    return rows.flatMap(row -> fresh(row, document(row))).toList();
  }

  private Stream<DecodedRow> fresh(KeyValue row, Map<String, Object> document) {
    return condition.matches(document)
        ? Stream.of(new DecodedRow(row, entries(row, document)))
        : Stream.empty();
  }

  private Map<String, Object> document(KeyValue row) {
    return table.codec().decode(keyOf(row), row.getValue());
  }

  private ByteString keyOf(KeyValue row) {
    return row.getKey().substring(table.rows().size());
  }

  private void remove(ByteString row) {
    KeyValue old = keys.remove(row);
    objects.remove(row);
    if (old != null) {
      entries(old, document(old)).keySet().forEach(keys::remove);
    }
  }

  private void put(DecodedRow fresh) {
    keys.put(fresh.row().getKey(), fresh.row());
    fresh.entries().forEach(this::putEntry);
  }

  private void putEntry(ByteString key, ByteString value) {
    if (keys.put(key, KeyValue.newBuilder().setKey(key).setValue(value).build()) != null) {
      // Rows written before a unique constraint was added may share a value, but only one can have
      // the index entry. Mark the index as incomplete.
      Set<String> incomplete = new HashSet<>(state.building());
      incomplete.add(table.indexOf(key).orElseThrow().name());
      state = state.withBuilding(incomplete);
    }
  }

  /** Returns the row with the given key as an object. Immutable objects are cached and shared. */
  Optional<Object> object(ByteString row) {
    Object known = objects.get(row);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<Object> read =
        Optional.ofNullable(keys.get(row))
            .map(kv -> table.codec().object(table.codec().decode(kv.getValue())));
    read.filter(table.codec()::isImmutable).ifPresent(object -> objects.put(row, object));
    return read;
  }

  private Map<ByteString, ByteString> entries(KeyValue row, Map<String, Object> document) {
    return table.entries(state, keyOf(row), document, row.getValue());
  }

  @Override
  public List<RangeResponse> ranges(OpenTable of, List<RangeRequest.Builder> requests) {
    return requests.stream().map(this::range).toList();
  }

  /** Does nothing, because a mirror is only read. */
  @Override
  public void rely(OpenTable of, RangeRequest.Builder request, RangeResponse answer) {}

  private RangeResponse range(RangeRequest.Builder request) {
    NavigableMap<ByteString, KeyValue> range =
        keys.subMap(request.getKey(), true, request.getRangeEnd(), false);
    if (request.getCountOnly()) {
      return RangeResponse.newBuilder().setCount(range.size()).build();
    }
    if (request.getSortOrder() == SortOrder.DESCEND) {
      range = range.descendingMap();
    }
    long limit = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
    RangeResponse.Builder response = RangeResponse.newBuilder();
    for (KeyValue kv : range.values()) {
      if (response.getKvsCount() == limit) {
        return response.setMore(true).build();
      }
      response.addKvs(kv);
    }
    return response.build();
  }

  @Override
  public List<RangeResponse> keys(OpenTable of, List<ByteString> wanted) {
    return wanted.stream().map(this::one).toList();
  }

  private RangeResponse one(ByteString key) {
    KeyValue found = keys.get(key);
    return found == null
        ? RangeResponse.getDefaultInstance()
        : RangeResponse.newBuilder().addKvs(found).build();
  }

  @Override
  public long cluster() {
    return 0;
  }

  @Override
  public Map<ByteString, Map<String, Object>> pending(OpenTable of) {
    return Map.of();
  }
}
