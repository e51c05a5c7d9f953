package sh.crit.e2d.db.internal;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.txn.Attempt;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Pages;
import sh.crit.e2d.db.internal.txn.Scope;

/** Deletes a row by its key, even if the row cannot be read. */
final class Deletion {
  private static final ByteString SEPARATOR = KeyBytes.terminated(List.of(ByteString.EMPTY));

  private Deletion() {}

  /** Deletes a row; returns false if there is none. */
  static boolean of(Attempt attempt, OpenTable table, Scope scope, ByteString key) {
    try {
      // Test that the row is readable, because its index entries are computed from its values.
      attempt
          .row(table, key)
          .ifPresent(row -> table.entries(attempt.state(table), key, row, ByteString.EMPTY));
      return attempt.delete(table, key);
    } catch (E2dbException e) {
      // The row is unreadable if it is damaged (BAD_DATA) or cannot be migrated (BAD_VALUE).
      if (e.reason() != Reason.BAD_DATA && e.reason() != Reason.BAD_VALUE) {
        throw e;
      }
      unreadable(attempt, table, scope, key);
      return true;
    }
  }

  /** Deletes an unreadable row, and searches all indexes for its entries. */
  private static void unreadable(Attempt attempt, OpenTable table, Scope scope, ByteString key) {
    ByteString place = table.row(key);
    Optional<KeyValue> row = attempt.peek(table, List.of(place)).get(0);
    attempt.rely(table, place, row);
    attempt.raw(table, place, null);
    ByteString bytes = row.map(KeyValue::getValue).orElse(ByteString.EMPTY);
    for (IndexModel index : table.indexes(attempt.state(table))) {
      Pages.walk(
          scope.home().etcd(),
          OpenTable.below(table.index(index)),
          !index.unique(),
          page -> {
            page.stream()
                .filter(entry ->
                    index.unique()
                        ? isOf(table, key, bytes, entry.getValue())
                        : entry.getKey().endsWith(SEPARATOR.concat(key)))
                .forEach(entry -> attempt.raw(table, entry.getKey(), null));
            return 0;
          });
    }
  }

  /** Whether a unique constraint's entry belongs to the row: it holds the row's key or a copy. */
  private static boolean isOf(
      OpenTable table, ByteString key, ByteString bytes, ByteString content) {
    try {
      return table.owner(content).equals(key);
    } catch (E2dbException e) {
      return content.equals(bytes);
    }
  }
}
