package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.schema.BuildRestart;
import sh.crit.e2d.db.internal.schema.TableState;
import sh.crit.e2d.db.internal.txn.WriteSet.Change;

/**
 * Finds the rows that hold the unique values which a transaction sets or removes, while a new
 * unique constraint is still being built. In a complete constraint, each value has an index entry
 * that refers to its row. In an incomplete constraint, the entry may be missing, may belong to
 * another row with the same value, or may be left over from a row that has changed.
 *
 * <p>An application that does not declare the constraint may add duplicates. Each duplicate gets an
 * overflow entry, whose key is the key of the value's entry followed by the row's key.
 */
final class UniqueClaims {
  private final Attempt attempt;
  private final OpenTable table;
  private final TableState state;
  private final Map<ByteString, Change> changes;

  /** The key of the row that owns each existing entry; empty if no row owns the entry. */
  private final Map<ByteString, Optional<ByteString>> holders = new HashMap<>();

  /** The entries that were looked up. */
  private final Set<ByteString> known = new HashSet<>();

  /** The entries of constraints that this application's model lacks, which allow duplicates. */
  private final Set<ByteString> tolerated = new HashSet<>();

  /**
   * For each value's entry key, whether the transaction gives the value to a row that lacked it.
   */
  private final Map<ByteString, Boolean> places = new LinkedHashMap<>();

  /** The overflow entries of new duplicates, with the keys of their rows. */
  private final Map<ByteString, ByteString> overflow = new LinkedHashMap<>();

  /**
   * Looks up the entries.
   *
   * @throws E2dbException NOT_UNIQUE if the transaction sets a value that another row has without
   *     an entry
   */
  UniqueClaims(Attempt attempt, OpenTable table, Map<ByteString, Change> changes) {
    this.attempt = attempt;
    this.table = table;
    this.state = attempt.state(table);
    this.changes = changes;
    if (table.hasNewUnique(state)) {
      checkOwners();
    }
  }

  private void checkOwners() {
    changes.forEach((key, change) -> {
      Set<ByteString> before = table.newUnique(state, key, change.before());
      table
          .newUnique(state, key, change.after())
          .forEach(place -> places.merge(place, !before.contains(place), Boolean::logicalOr));
      before.forEach(place -> places.putIfAbsent(place, false));
    });
    List<ByteString> all = new ArrayList<>(places.keySet());
    known.addAll(all);
    List<Optional<KeyValue>> found = attempt.peek(table, all);
    for (int i = 0; i < all.size(); i++) {
      ByteString place = all.get(i);
      found.get(i).ifPresent(entry -> holders.put(place, holder(entry)));
      if (state.leftToOthers().stream().map(table::index).anyMatch(place::startsWith)) {
        tolerated.add(place);
        // Require the entry to be unchanged at the commit. Otherwise it could meanwhile be assigned
        // to a row that this transaction writes without an entry.
        attempt.rely(table, place, found.get(i));
      }
    }
    // Whichever row owns the entry, a row without an entry may also have the value. Skip entries
    // whose owner this transaction does not change, because the commit detects those conflicts.
    requireFree(
        all.stream()
            .filter(place -> places.get(place) && !tolerated.contains(place))
            .filter(place -> holderOf(place).filter(row -> !changes.containsKey(row)).isEmpty())
            .toList());
  }

  private Optional<ByteString> holder(KeyValue entry) {
    ByteString owner = table.owner(entry.getValue());
    Change change = changes.get(owner);
    Optional<ByteString> holder =
        change == null || change.before() == null
            ? attempt.holder(table, entry)
            : Optional.of(owner)
                .filter(
                    row -> table.newUnique(state, row, change.before()).contains(entry.getKey()));
    if (holder.isEmpty()) {
      // The entry belongs to no row and may be overwritten, unless another process overwrites it
      // first.
      attempt.rely(table, entry.getKey(), Optional.of(entry));
    }
    return holder;
  }

  private Optional<ByteString> holderOf(ByteString place) {
    return holders.getOrDefault(place, Optional.empty());
  }

  private void requireFree(List<ByteString> taken) {
    List<RangeResponse> duplicates =
        attempt.ranges(
            table,
            taken.stream()
                .map(place ->
                    RangeRequest.newBuilder()
                        .setKey(KeyBytes.after(place))
                        .setRangeEnd(KeyBytes.endOf(place)))
                .toList());
    for (int i = 0; i < taken.size(); i++) {
      ByteString place = taken.get(i);
      requireNone(place, attempt.uniqueValues(table).rowsWith(place));
      for (KeyValue entry : duplicates.get(i).getKvsList()) {
        Optional<KeyValue> row = attempt.peek(table, List.of(table.row(entry.getValue()))).get(0);
        if (row.isPresent() && table.hasEntry(state, row.get(), place)) {
          requireNone(place, List.of(entry.getValue()));
        }
      }
    }
  }

  private void requireNone(ByteString place, List<ByteString> rows) {
    for (ByteString row : rows) {
      // Conflicts between the transaction's own rows are found when its changes are collected.
      if (!changes.containsKey(row)) {
        throw new E2dbException(
            Reason.NOT_UNIQUE,
            table.subject(place),
            "the row "
                + row.toStringUtf8()
                + " has this value; choose another, or change that row first");
      }
    }
  }

  /** Whether an entry belongs to the row. This is assumed for entries that were not looked up. */
  boolean isOf(ByteString place, ByteString row) {
    return !known.contains(place) || holderOf(place).filter(row::equals).isPresent();
  }

  /**
   * Whether a row duplicates a value in a constraint that this application's model lacks. Such a
   * row is written without the value's entry.
   *
   * @param claimed the entries of the transaction's rows that were already processed
   */
  boolean isAllowedDuplicate(ByteString place, ByteString row, Set<ByteString> claimed) {
    return tolerated.contains(place)
        && holderOf(place).map(holder -> !holder.equals(row)).orElse(claimed.contains(place));
  }

  /** Records that a row is written without its entry. A new duplicate gets an overflow entry. */
  void omit(ByteString place, ByteString row) {
    if (places.get(place)) {
      overflow.put(place.concat(row), row);
    }
  }

  /**
   * Returns the writes that record new duplicates: their overflow entries and, if the constraint's
   * build must restart, the table's description.
   */
  Map<ByteString, ByteString> recordsOfDuplicates() {
    if (overflow.isEmpty()) {
      return Map.of();
    }
    List<String> indexes =
        state.leftToOthers().stream()
            .filter(index ->
                overflow.keySet().stream().anyMatch(key -> key.startsWith(table.index(index))))
            .map(IndexModel::name)
            .toList();
    Map<ByteString, ByteString> puts = new LinkedHashMap<>(overflow);
    BuildRestart.forDuplicates(
            attempt, table, indexes, Collections.min(overflow.values(), KeyBytes.ORDER))
        .ifPresent(description -> puts.put(table.description(), description));
    return Collections.unmodifiableMap(puts);
  }

  /** Returns the entries that belong to no row. */
  List<ByteString> leftOver() {
    return holders.entrySet().stream()
        .filter(entry -> entry.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }
}
