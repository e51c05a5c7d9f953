package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.schema.TableState;

/** The changes of a transaction in one table. */
final class WriteSet {
  private final OpenTable table;
  private final TableState state;
  private final Map<ByteString, Change> changes = new LinkedHashMap<>();
  private final Map<ByteString, ByteString> raw = new LinkedHashMap<>();
  private OpenTable.Sequence sequence;
  private long last;

  /**
   * The change of a row.
   *
   * @param before the row in etcd, null if it does not exist
   * @param after the new row, null for a deletion
   * @param inserted whether the commit must still check that the row does not exist
   * @param numbered whether the row's key comes from the auto-increment sequence
   */
  record Change(
      Map<String, Object> before, Map<String, Object> after, boolean inserted, boolean numbered) {}

  /** The keys that the commit writes, deletes, and requires to be absent. */
  record Effects(
      Map<ByteString, ByteString> puts, Set<ByteString> deletes, List<ByteString> absent) {}

  /**
   * Accumulates the changes of all rows.
   *
   * @param free index entries that the transaction knows to exist, and may overwrite
   * @param claimed index entries that the rows will have, including existing entries
   */
  private record Sum(
      Map<ByteString, ByteString> puts,
      Set<ByteString> gone,
      Set<ByteString> free,
      Set<ByteString> claimed,
      UniqueClaims claims) {}

  /**
   * Creates an empty write set.
   *
   * @param state the table state that the commit requires to be current
   */
  WriteSet(OpenTable table, TableState state) {
    this.table = table;
    this.state = state;
  }

  /**
   * Returns the table object that the transaction used first. A table can be open several times.
   */
  OpenTable table() {
    return table;
  }

  Change get(ByteString key) {
    return changes.get(key);
  }

  void put(ByteString key, Change change) {
    changes.put(key, change);
  }

  void raw(ByteString key, ByteString value) {
    raw.put(key, value);
  }

  /** Returns the written rows by key; null stands for a deleted row. */
  Map<ByteString, Map<String, Object>> pending() {
    Map<ByteString, Map<String, Object>> pending = new HashMap<>();
    changes.forEach((key, change) -> pending.put(key, change.after()));
    return pending;
  }

  /** Returns the auto-increment sequence as it was before this transaction; null if unused. */
  OpenTable.Sequence sequence() {
    return sequence;
  }

  /** Assigns the next auto-increment number. */
  long next(OpenTable.Sequence from) {
    if (sequence == null) {
      sequence = from;
      last = from.last();
    }
    last++;
    return last;
  }

  /** Makes numbering continue after a number that the caller set. */
  void reserve(OpenTable.Sequence from, long number) {
    if (sequence == null) {
      sequence = from;
      last = from.last();
    }
    last = Math.max(last, number);
  }

  long last() {
    return last;
  }

  boolean numbered(ByteString rowKey) {
    Change change = changes.get(rowKey.substring(table.rows().size()));
    return change != null && change.numbered();
  }

  /** Notifies the table of the latest expiry time that the transaction sets, if there is one. */
  void announceExpiry() {
    if (table.model().expires().isPresent()) {
      changes.values().stream()
          .flatMap(change -> newExpiry(change).stream())
          .max(Comparator.naturalOrder())
          .ifPresent(table::announceExpiry);
    }
  }

  private Optional<Instant> newExpiry(Change change) {
    Optional<Instant> before = Optional.ofNullable(change.before()).flatMap(table::expiry);
    return Optional.ofNullable(change.after())
        .flatMap(table::expiry)
        .filter(time -> !before.equals(Optional.of(time)));
  }

  /**
   * Looks up which rows hold the values of unique constraints that are still being built.
   *
   * @throws E2dbException NOT_UNIQUE
   */
  UniqueClaims claims(Attempt attempt) {
    return new UniqueClaims(attempt, table, changes);
  }

  /**
   * Collects the changes of all rows.
   *
   * @param claims the result of {@link #claims}
   * @throws E2dbException NOT_UNIQUE if two of the rows have the same unique value
   */
  Effects effects(UniqueClaims claims) {
    Map<ByteString, ByteString> puts = new LinkedHashMap<>();
    Set<ByteString> gone = new LinkedHashSet<>();
    Set<ByteString> free = new LinkedHashSet<>(claims.leftOver());
    Sum sum = new Sum(puts, gone, free, new HashSet<>(), claims);
    changes.forEach((key, change) -> one(key, change, sum));
    // A row may take a unique value that another row of this transaction gives up.
    free.addAll(gone);
    raw.forEach((key, value) -> {
      if (value == null) {
        gone.add(key);
      }
    });
    gone.removeAll(puts.keySet());
    List<ByteString> absent = new ArrayList<>();
    changes.forEach((key, change) -> {
      if (change.inserted()) {
        absent.add(table.row(key));
      }
    });
    for (ByteString put : puts.keySet()) {
      if (table.isUnique(put) && !free.contains(put)) {
        absent.add(put);
      }
    }
    raw.forEach((key, value) -> {
      if (value != null) {
        puts.put(key, value);
      }
    });
    puts.putAll(claims.recordsOfDuplicates());
    return new Effects(puts, gone, absent);
  }

  private void one(ByteString key, Change change, Sum sum) {
    Map<ByteString, ByteString> before = new HashMap<>();
    if (change.before() != null) {
      before.putAll(table.entries(state, key, change.before(), ByteString.EMPTY));
      before.keySet().removeIf(entry -> !sum.claims().isOf(entry, key));
    }
    if (change.after() == null) {
      if (change.before() != null) {
        sum.gone().add(table.row(key));
        sum.gone().addAll(before.keySet());
      }
      return;
    }
    ByteString bytes = table.codec().encode(state.writing(), key, change.after());
    sum.puts().put(table.row(key), bytes);
    Map<ByteString, ByteString> after = table.entries(state, key, change.after(), bytes);
    after.forEach((entry, value) -> {
      if (sum.claims().isAllowedDuplicate(entry, key, sum.claimed())) {
        sum.claims().omit(entry, key);
        return;
      }
      boolean ours = before.containsKey(entry);
      if (ours) {
        sum.free().add(entry);
      }
      if (!sum.claimed().add(entry)) {
        throw new E2dbException(
            Reason.NOT_UNIQUE,
            table.subject(entry),
            "two rows of one transaction have the same unique value; change one of them");
      }
      // An existing entry that only contains the row's key need not be rewritten.
      if (!(ours && value.equals(key))) {
        sum.puts().put(entry, value);
      }
    });
    before.keySet().stream().filter(entry -> !after.containsKey(entry)).forEach(sum.gone()::add);
  }

  /** Returns the etcd operations for the effects, and for the auto-increment sequence. */
  List<RequestOp> operations(Effects effects) {
    List<RequestOp> operations = new ArrayList<>();
    effects.puts().forEach((key, value) -> operations.add(Requests.put(key, value)));
    effects.deletes().forEach(key -> operations.add(Requests.delete(key)));
    if (!effects.deletes().isEmpty()) {
      operations.add(Requests.put(table.removals(), ByteString.EMPTY));
    }
    if (sequence != null && last > sequence.last()) {
      operations.add(
          Requests.put(table.sequenceKey(), ByteString.copyFromUtf8(Long.toString(last))));
    }
    return operations;
  }
}
