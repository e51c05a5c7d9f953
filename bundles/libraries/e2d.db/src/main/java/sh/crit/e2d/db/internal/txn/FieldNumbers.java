package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.model.FieldModel;
import sh.crit.e2d.db.internal.txn.OpenTable.Sequence;

/**
 * Assigns the values of {@link sh.crit.e2d.db.Increment} and {@link sh.crit.e2d.db.Version} fields
 * during a transaction.
 */
final class FieldNumbers {
  private final Etcd etcd;
  private final List<Runnable> undo = new ArrayList<>();

  FieldNumbers(Etcd etcd) {
    this.etcd = etcd;
  }

  /** Resets the numbers that were set in the caller's row objects, after a failed attempt. */
  void undo() {
    undo.forEach(Runnable::run);
  }

  /** Whether a row needs an auto-increment number, because that field is null or 0. */
  static boolean wanted(OpenTable table, Object row) {
    return table.model().increment().map(field -> number(field, row) == 0).orElse(false);
  }

  private static long number(FieldModel field, Object row) {
    Object value = field.get(row);
    return value == null ? 0 : ((Number) value).longValue();
  }

  /** Returns the row with the table's next auto-increment number assigned. */
  Object next(OpenTable table, WriteSet writes, Object row) {
    FieldModel field = table.model().increment().orElseThrow();
    long next = writes.next(sequence(writes));
    boolean narrow = isInt(field);
    // A negative number means that the sequence has overflowed.
    if (next < 0 || (narrow && next > Integer.MAX_VALUE)) {
      throw new E2dbException(
          Reason.BAD_VALUE,
          table.model().typeName() + "." + field.name(),
          narrow
              ? "the numbers of an int are used up; make it a long"
              : "the numbers of a long are used up; give rows a number yourself");
    }
    return numbered(table, row, field, next);
  }

  private static boolean isInt(FieldModel field) {
    Class<?> type = field.field().getType();
    return type == int.class || type == Integer.class;
  }

  @SuppressWarnings("ReferenceEquality") // The identity check detects a row that was modified in
  // place.
  private Object numbered(OpenTable table, Object row, FieldModel field, long number) {
    Object before = field.get(row);
    Object value = isInt(field) ? (Object) (int) number : (Object) number;
    Object numbered = table.model().struct().with(row, field, value);
    if (numbered == row) {
      // The caller's own object must not keep a number that was not committed.
      undo.add(() -> table.model().struct().with(row, field, before));
    }
    return numbered;
  }

  /** Makes numbering continue after the number that the caller has set in a row. */
  void reserveOf(OpenTable table, WriteSet writes, Object row) {
    table.model().increment().ifPresent(field -> reserve(table, writes, number(field, row)));
  }

  /** Makes numbering continue after a number. */
  void reserve(OpenTable table, WriteSet writes, long number) {
    if (table.model().increment().isPresent()) {
      Sequence known = sequence(writes);
      if (number > known.last()) {
        writes.reserve(known, number);
      }
    }
  }

  private Sequence sequence(WriteSet writes) {
    if (writes.sequence() != null) {
      return writes.sequence();
    }
    OpenTable table = writes.table();
    Sequence known = table.sequence();
    if (known == null) {
      known = sequenceOf(etcd.range(RangeRequest.newBuilder().setKey(table.sequenceKey()).build()));
      if (known.revision() == 0) {
        // The table may have rows from before the field became auto-increment.
        known = new Sequence(RowNumbers.greatest(etcd, table), 0);
      }
      table.sequence(known);
    }
    return known;
  }

  static Sequence sequenceOf(RangeResponse response) {
    return response.getKvsCount() == 0
        ? new Sequence(0, 0)
        : new Sequence(
            Long.parseLong(response.getKvs(0).getValue().toStringUtf8()),
            response.getKvs(0).getModRevision());
  }

  /** Returns the version of a stored row, which counts its changes; 0 if the row is null. */
  static long changes(OpenTable table, Map<String, Object> stored) {
    return table
        .model()
        .changes()
        .map(field -> stored == null ? null : (Number) stored.get(field.name()))
        .map(Number::longValue)
        .orElse(0L);
  }

  /**
   * Throws if the row's version shows that the stored row has changed since the caller read it.
   *
   * @param written the row as this transaction last wrote it; the stored row if there was no write
   */
  static void requireCurrent(
      OpenTable table, Object row, Map<String, Object> stored, Map<String, Object> written) {
    Optional<FieldModel> field = table.model().changes();
    long changes = changes(table, stored);
    if (field.isPresent()
        && number(field.get(), row) != changes
        && number(field.get(), row) != changes(table, written)) {
      throw new E2dbException(
          Reason.CONFLICT,
          table.model().typeName() + "." + field.get().name(),
          "the row %s has version %d and was read at version %d; read it again, and repeat the change"
              .formatted(table.model().keyText(stored), changes, number(field.get(), row)));
    }
  }

  /** Returns the row with its version incremented, if it has a version field. */
  Object withNextVersion(OpenTable table, Object row, long changes) {
    Optional<FieldModel> field = table.model().changes();
    return field.isEmpty() ? row : numbered(table, row, field.get(), changes + 1);
  }
}
