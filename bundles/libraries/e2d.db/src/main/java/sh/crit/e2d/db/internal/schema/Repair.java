package sh.crit.e2d.db.internal.schema;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Transactions;

/** Repairs rows and their index entries, a few in each transaction. */
final class Repair {
  private static final int OVERHEAD = 4;

  private final Transactions transactions;
  private final int operationLimit;

  Repair(Transactions transactions, int operationLimit) {
    this.transactions = transactions;
    this.operationLimit = operationLimit;
  }

  /**
   * Rewrites rows that have an older version or encryption secret, and index entries that are
   * missing or wrong. Returns the number of rows and entries that were rewritten.
   */
  long rows(OpenTable table, List<ByteString> keys) {
    int perRow = 1;
    for (IndexModel index : table.indexes(table.state())) {
      // During the rotation of a secret, an encrypted index has an entry for each of the two
      // secrets.
      perRow += index.encrypted() ? table.state().secrets().size() : 1;
    }
    int some = Math.max(1, (operationLimit - OVERHEAD) / perRow);
    long wrong = 0;
    for (int from = 0; from < keys.size(); from += some) {
      wrong += together(table, keys.subList(from, Math.min(keys.size(), from + some)));
    }
    return wrong;
  }

  private long together(OpenTable table, List<ByteString> keys) {
    try {
      return transactions.run(attempt -> rows(attempt, table, keys));
    } catch (E2dbException e) {
      boolean lessHelps = e.reason() == Reason.TOO_LARGE || e.reason() == Reason.CONFLICT;
      if (!lessHelps || keys.size() == 1) {
        throw e;
      }
      int half = keys.size() / 2;
      return together(table, keys.subList(0, half))
          + together(table, keys.subList(half, keys.size()));
    }
  }

  /**
   * The correct state of a row.
   *
   * @param found the row's current state
   * @param bytes the row's correct content; the same object as the value of {@code found} if the
   *     row needs no change
   * @param entries the correct content of the row's index entries, by their keys
   * @param previousEntries the row's entries that are obsolete
   */
  private record TargetRow(
      ByteString key,
      KeyValue found,
      ByteString bytes,
      Map<ByteString, ByteString> entries,
      Set<ByteString> previousEntries) {}

  private static long rows(Attempt attempt, OpenTable table, List<ByteString> keys) {
    List<TargetRow> rows =
        attempt.peek(table, keys).stream()
            .flatMap(Optional::stream)
            .map(found -> wanted(attempt, table, found))
            .toList();
    List<ByteString> places = rows.stream().flatMap(r -> r.entries().keySet().stream()).toList();
    List<Optional<KeyValue>> found = attempt.peek(table, places);
    Map<ByteString, ByteString> claimed = new HashMap<>();
    long wrong = 0;
    int at = 0;
    for (TargetRow row : rows) {
      int end = at + row.entries().size();
      wrong += repair(attempt, table, row, found.subList(at, end), claimed);
      at = end;
    }
    return wrong;
  }

  private static TargetRow wanted(Attempt attempt, OpenTable table, KeyValue found) {
    ByteString key = found.getKey().substring(table.rows().size());
    TableState state = attempt.state(table);
    ByteString bytes = found.getValue();
    Map<String, Object> document = table.codec().decode(key, bytes);
    Set<ByteString> previousEntries =
        new HashSet<>(table.entries(state, key, document, bytes).keySet());
    if (table.model().fill(document) || !table.codec().isCurrent(state.writing(), bytes)) {
      bytes = table.codec().encode(state.writing(), key, document);
    }
    Map<ByteString, ByteString> entries = table.entries(state, key, document, bytes);
    previousEntries.removeAll(entries.keySet());
    return new TargetRow(key, found, bytes, entries, previousEntries);
  }

  /**
   * Rewrites a row and its index entries where they are wrong. The commit requires the row to be
   * unchanged only if something is rewritten, because other clients may change the row constantly,
   * and their writes are correct.
   *
   * @param claimed the row key for each unique entry that this transaction has reserved; these
   *     entries may not be in etcd yet
   */
  private static long repair(
      Attempt attempt,
      OpenTable table,
      TargetRow row,
      List<Optional<KeyValue>> entries,
      Map<ByteString, ByteString> claimed) {
    Map<ByteString, ByteString> wrong = new LinkedHashMap<>();
    if (!row.bytes().equals(row.found().getValue())) {
      wrong.put(row.found().getKey(), row.bytes());
    }
    Iterator<Optional<KeyValue>> found = entries.iterator();
    for (Map.Entry<ByteString, ByteString> wanted : row.entries().entrySet()) {
      ByteString place = wanted.getKey();
      Optional<KeyValue> entry = found.next();
      boolean correct = entry.isPresent() && entry.get().getValue().equals(wanted.getValue());
      if (claim(attempt, table, row.key(), place, entry, claimed) && !correct) {
        wrong.put(place, wanted.getValue());
        attempt.rely(table, place, entry);
      }
    }
    if (!wrong.isEmpty()) {
      attempt.rely(table, row.found().getKey(), Optional.of(row.found()));
      wrong.forEach((key, value) -> attempt.raw(table, key, value));
      row.previousEntries().forEach(key -> attempt.raw(table, key, null));
    }
    return wrong.size();
  }

  /**
   * Reserves an entry of a unique constraint for a row.
   *
   * @return false if another row has the same value in a constraint that is still being built, and
   *     that this application's model does not declare
   * @throws E2dbException NOT_UNIQUE for a duplicate in any other constraint
   */
  private static boolean claim(
      Attempt attempt,
      OpenTable table,
      ByteString key,
      ByteString place,
      Optional<KeyValue> entry,
      Map<ByteString, ByteString> claimed) {
    if (!table.isUnique(place)) {
      return true;
    }
    // An entry of another row is a conflict only if that row still has the value.
    Optional<ByteString> holder =
        Optional.ofNullable(claimed.get(place))
            .or(() ->
                entry
                    .filter(there -> !table.owner(there.getValue()).equals(key))
                    .flatMap(there -> attempt.holder(table, there)));
    if (holder.isEmpty()) {
      claimed.put(place, key);
      return true;
    }
    if (attempt.state(table).leftToOthers().stream()
        .map(table::index)
        .anyMatch(place::startsWith)) {
      return false;
    }
    throw notUnique(table, place, holder.get(), key);
  }

  static E2dbException notUnique(
      OpenTable table, ByteString entry, ByteString one, ByteString other) {
    return new E2dbException(
        Reason.NOT_UNIQUE,
        table.model().typeName() + "." + indexOf(table, entry).name(),
        "the rows "
            + one.toStringUtf8()
            + " and "
            + other.toStringUtf8()
            + " have the same value; change one of them with the previous model, and open the table"
            + " again. If no model can open it, use TableOptions.inBackground to change the row");
  }

  private static IndexModel indexOf(OpenTable table, ByteString entry) {
    return table.indexOf(entry).orElseThrow();
  }

  /** Deletes the index entries that belong to no row, and returns how many were deleted. */
  long entries(OpenTable table, List<KeyValue> page) {
    long gone = 0;
    // Each entry takes two reads and one deletion.
    int some = Math.max(1, (operationLimit - OVERHEAD) / 2);
    for (int from = 0; from < page.size(); from += some) {
      List<KeyValue> part = page.subList(from, Math.min(page.size(), from + some));
      gone += transactions.run(attempt -> leftOver(attempt, table, part));
    }
    return gone;
  }

  private static long leftOver(Attempt attempt, OpenTable table, List<KeyValue> entries) {
    List<Optional<KeyValue>> now =
        attempt.peek(table, entries.stream().map(KeyValue::getKey).toList());
    List<KeyValue> there = now.stream().flatMap(Optional::stream).toList();
    List<ByteString> owners = there.stream().map(entry -> table.owner(entry.getValue())).toList();
    List<Optional<KeyValue>> rows = attempt.peek(table, owners.stream().map(table::row).toList());
    long gone = 0;
    for (int i = 0; i < there.size(); i++) {
      ByteString entry = there.get(i).getKey();
      Optional<KeyValue> row = rows.get(i);
      if (row.isEmpty() || !isNeeded(attempt, table, row.get(), entry)) {
        attempt.rely(table, entry, Optional.of(there.get(i)));
        attempt.rely(table, table.row(owners.get(i)), row);
        attempt.raw(table, entry, null);
        gone++;
      }
    }
    return gone;
  }

  /**
   * Whether a row still needs an index entry. A row with a duplicate value in a unique constraint
   * has an overflow entry, whose key is the regular entry's key followed by the row's key. The
   * overflow entry is needed until the row owns the regular entry, or has another value.
   */
  private static boolean isNeeded(
      Attempt attempt, OpenTable table, KeyValue row, ByteString entry) {
    if (table.hasEntry(attempt.state(table), row, entry)) {
      return true;
    }
    ByteString key = row.getKey().substring(table.rows().size());
    if (!table.isUnique(entry) || !entry.endsWith(key)) {
      return false;
    }
    ByteString place = entry.substring(0, entry.size() - key.size());
    return table.hasEntry(attempt.state(table), row, place)
        && attempt
            .peek(table, List.of(place))
            .get(0)
            .filter(own -> table.owner(own.getValue()).equals(key))
            .isEmpty();
  }
}
