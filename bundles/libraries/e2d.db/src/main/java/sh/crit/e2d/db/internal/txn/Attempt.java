package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.WriteSet.Change;

/**
 * One attempt of a transaction: the reads, all at one revision, and the pending writes. Not
 * thread-safe.
 */
public final class Attempt implements Reader {
  /**
   * A count request also returns up to this many keys. The commit compares the most recently
   * modified key of the range, and then needs no extra request to find it.
   */
  private static final int LISTED_BY_COUNT = 100;

  private final Etcd etcd;
  private final SnapshotReader snapshot;
  private final ReadSet read;

  /** Caches single keys at the revision of this attempt, so that none is read twice. */
  private final Map<ByteString, RangeResponse> seen = new HashMap<>();

  /**
   * The pending writes by key prefix of the table's rows. A table can be open with several models,
   * and a transaction must see its own writes through all of them.
   */
  private final Map<ByteString, WriteSet> written = new LinkedHashMap<>();

  private final Set<OpenTable> tables = new LinkedHashSet<>();
  private final List<Guard> guards = new ArrayList<>();
  private final FieldNumbers numbers;
  private boolean over;

  Attempt(Etcd etcd, int operationLimit) {
    this.etcd = etcd;
    this.numbers = new FieldNumbers(etcd);
    this.snapshot = new SnapshotReader(etcd, operationLimit, 0, OpenTable::state);
    this.read = new ReadSet(snapshot);
  }

  ReadSet read() {
    return read;
  }

  Collection<WriteSet> written() {
    return written.values();
  }

  /**
   * Returns a live view of the tables that this attempt uses, which will also include tables used
   * later.
   */
  public Set<OpenTable> tables() {
    return tables;
  }

  /**
   * A key that must still exist when a transaction is committed.
   *
   * @param born the revision at which the key was created
   * @param broken the exception to throw if the key was deleted or recreated
   */
  public record Guard(ByteString key, long born, E2dbException broken) {}

  /** Makes the commit depend on the existence of a key. */
  public void guard(Guard guard) {
    guards.add(guard);
  }

  List<Guard> guards() {
    return guards;
  }

  /** Ends the attempt; later uses of the transaction fail. */
  void end(boolean committed) {
    over = true;
    if (!committed) {
      numbers.undo();
    }
  }

  private void use(OpenTable table) {
    if (over) {
      throw new E2dbException(
          Reason.CLOSED,
          table.model().name(),
          "the transaction has ended; use its tables only inside of it");
    }
    if (tables.add(table) && tables.stream().anyMatch(other -> differs(table, other))) {
      throw new Conflict("the description of " + table.model().name());
    }
  }

  /** Whether both objects are the same table, but with different schema revisions. */
  private boolean differs(OpenTable table, OpenTable other) {
    return table.rows().equals(other.rows()) && state(table).revision() != state(other).revision();
  }

  @Override
  public List<RangeResponse> ranges(OpenTable table, List<RangeRequest.Builder> requests) {
    use(table);
    return snapshot.rangesWithRemovals(table, requests.stream().map(Attempt::listing).toList());
  }

  private static RangeRequest.Builder listing(RangeRequest.Builder request) {
    return request.getCountOnly()
        ? request.clone().setCountOnly(false).setKeysOnly(true).setLimit(LISTED_BY_COUNT)
        : request;
  }

  @Override
  public void rely(OpenTable table, RangeRequest.Builder request, RangeResponse answer) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    if (request.getCountOnly()) {
      read.counted(table, range, answer.getKvsList(), !answer.getMore());
    } else {
      read.range(table, reached(range, request, answer), answer.getKvsList());
    }
  }

  /**
   * Returns the part of a range that a response covers. If the response is truncated, that part
   * ends at the last key returned (or begins at that key, for a descending read).
   */
  private static KeyRange reached(
      KeyRange range, RangeRequest.Builder request, RangeResponse response) {
    if (!response.getMore()) {
      return range;
    }
    ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
    return request.getSortOrder() == RangeRequest.SortOrder.DESCEND
        ? new KeyRange(last, range.to())
        : new KeyRange(range.from(), KeyBytes.after(last));
  }

  @Override
  public List<RangeResponse> keys(OpenTable table, List<ByteString> keys) {
    use(table);
    List<ByteString> fresh =
        keys.stream().distinct().filter(key -> !seen.containsKey(key)).toList();
    List<RangeResponse> found = snapshot.keys(table, fresh);
    for (int i = 0; i < fresh.size(); i++) {
      RangeResponse one = found.get(i);
      seen.put(fresh.get(i), one);
      long changed = one.getKvsCount() == 0 ? 0 : one.getKvs(0).getModRevision();
      read.key(table, fresh.get(i), changed);
    }
    return keys.stream().map(seen::get).toList();
  }

  @Override
  public TableState state(OpenTable table) {
    return snapshot.state(table);
  }

  @Override
  public long revision() {
    return snapshot.revision();
  }

  @Override
  public long cluster() {
    return snapshot.cluster();
  }

  @Override
  public Map<ByteString, Map<String, Object>> pending(OpenTable table) {
    WriteSet set = written.get(table.rows());
    return set == null ? Map.of() : set.pending();
  }

  private WriteSet writes(OpenTable table) {
    use(table);
    return written.computeIfAbsent(table.rows(), rows -> new WriteSet(table, state(table)));
  }

  /** Returns the row with a key as this transaction sees it. */
  public Optional<Map<String, Object>> row(OpenTable table, ByteString key) {
    Change change = writes(table).get(key);
    if (change != null) {
      return Optional.ofNullable(change.after());
    }
    List<RangeResponse> found = keys(table, List.of(table.row(key)));
    return found.get(0).getKvsList().stream()
        .findFirst()
        .map(kv -> table.codec().decode(key, kv.getValue()));
  }

  /**
   * Adds a row.
   *
   * @return the row, with its auto-increment number if one was assigned
   */
  public Object insert(OpenTable table, Object given) {
    WriteSet writes = writes(table);
    boolean numbered = FieldNumbers.wanted(table, given);
    Object row =
        numbers.withNextVersion(table, numbered ? numbers.next(table, writes, given) : given, 0);
    Map<String, Object> document = table.codec().document(row);
    ByteString key = table.model().keyOf(document);
    if (!numbered) {
      numbers.reserveOf(table, writes, row);
    }
    Change before = writes.get(key);
    if (before == null) {
      boolean known = read.holdsKey(table.row(key));
      if (known && row(table, key).isPresent()) {
        throw duplicate(table, document);
      }
      writes.put(key, new Change(null, document, !known, numbered));
    } else if (before.after() != null) {
      throw duplicate(table, document);
    } else {
      writes.put(key, new Change(before.before(), document, before.inserted(), numbered));
    }
    return row;
  }

  /** Makes auto-increment numbering continue after the given number, if the table uses it. */
  public void numberAfter(OpenTable table, long number) {
    numbers.reserve(table, writes(table), number);
  }

  static E2dbException duplicate(OpenTable table, Map<String, Object> row) {
    return new E2dbException(
        Reason.DUPLICATE_KEY,
        table.model().typeName(),
        "a row exists with the key " + table.model().keyText(row) + "; update it, or use upsert");
  }

  /** Replaces the row with the same key; empty if there is none. */
  public Optional<Object> update(OpenTable table, Object row) {
    return replace(table, row, true);
  }

  /**
   * Replaces the row with the same key; empty if there is none.
   *
   * @param checked whether to refuse the row if its version field shows that the stored row has
   *     changed since it was read
   */
  private Optional<Object> replace(OpenTable table, Object row, boolean checked) {
    ByteString key = table.model().keyOf(table.codec().document(row));
    Optional<Map<String, Object>> before = row(table, key);
    if (before.isEmpty()) {
      return Optional.empty();
    }
    Change change = writes(table).get(key);
    Map<String, Object> stored = change == null ? before.get() : change.before();
    if (checked && stored != null) {
      FieldNumbers.requireCurrent(table, row, stored, before.get());
    }
    Object next = numbers.withNextVersion(table, row, FieldNumbers.changes(table, stored));
    Map<String, Object> document = table.codec().document(next);
    replace(table, key, before.get(), complete(table, before.get(), document));
    return Optional.of(next);
  }

  /** Returns the new row plus the old row's fields that only newer models declare. */
  private Map<String, Object> complete(
      OpenTable table, Map<String, Object> before, Map<String, Object> after) {
    Set<String> others = state(table).others().fields();
    return others.isEmpty() ? after : table.model().struct().complete(before, after, "", others);
  }

  /** Adds a row, or replaces the one with the same key. */
  public Object upsert(OpenTable table, Object row) {
    return FieldNumbers.wanted(table, row)
        ? insert(table, row)
        : replace(table, row, false).orElseGet(() -> insert(table, row));
  }

  /** Deletes a row; returns false if there is none. */
  public boolean delete(OpenTable table, ByteString key) {
    Optional<Map<String, Object>> before = row(table, key);
    before.ifPresent(found -> replace(table, key, found, null));
    return before.isPresent();
  }

  /** Deletes a row that this transaction has read. */
  public void delete(OpenTable table, Row row) {
    replace(table, row.key(), row.document(), null);
  }

  private void replace(
      OpenTable table, ByteString key, Map<String, Object> seen, Map<String, Object> after) {
    WriteSet writes = writes(table);
    Change change = writes.get(key);
    writes.put(
        key,
        change == null
            ? new Change(seen, after, false, false)
            : new Change(change.before(), after, change.inserted(), change.numbered()));
  }

  /**
   * Reads arbitrary keys of the table, and returns one result for each. The commit checks that such
   * a key is unchanged only if it is passed to {@link #rely}.
   */
  public List<Optional<KeyValue>> peek(OpenTable table, List<ByteString> keys) {
    use(table);
    return snapshot.keys(table, keys).stream()
        .map(one -> one.getKvsList().stream().findFirst())
        .toList();
  }

  /** Makes the commit depend on a key being unchanged since {@link #peek}. */
  public void rely(OpenTable table, ByteString key, Optional<KeyValue> found) {
    read.key(table, key, found.map(KeyValue::getModRevision).orElse(0L));
  }

  /**
   * Returns the key of the row that an index entry refers to, if that row still has the indexed
   * value. The commit then requires that row to be unchanged.
   */
  public Optional<ByteString> holder(OpenTable table, KeyValue entry) {
    ByteString owner = table.owner(entry.getValue());
    ByteString key = table.row(owner);
    Optional<KeyValue> row = peek(table, List.of(key)).get(0);
    rely(table, key, row);
    return row.filter(one -> table.hasEntry(state(table), one, entry.getKey())).map(one -> owner);
  }

  /** Returns the values of existing rows for the unique constraints that are still being built. */
  UniqueValues uniqueValues(OpenTable table) {
    return table.uniqueValues(etcd, state(table));
  }

  /** Returns the greatest auto-increment number of any row. */
  long greatestNumber(OpenTable table) {
    return RowNumbers.greatest(etcd, table);
  }

  /**
   * Writes an etcd key of the table directly, or deletes it for a null value. Used by maintenance.
   */
  public void raw(OpenTable table, ByteString key, ByteString value) {
    writes(table).raw(key, value);
  }
}
