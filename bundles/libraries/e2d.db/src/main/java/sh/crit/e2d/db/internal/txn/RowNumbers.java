package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import java.util.List;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.model.FieldPath;

/** The auto-increment numbers of rows, whether e2db or the caller assigned them. */
final class RowNumbers {
  private RowNumbers() {}

  /** Returns the greatest number of any row, or 0 if no row has a positive number. */
  static long greatest(Etcd etcd, OpenTable table) {
    String name = table.model().increment().orElseThrow().name();
    List<FieldPath> key = table.model().key();
    FieldPath field = key.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    KeyRange rows = OpenTable.below(table.rows());
    if (key.get(0).equals(field)) {
      // The rows are sorted by their numbers, so the last row has the greatest.
      return greatest(
          table,
          field,
          etcd.range(
                  RangeRequest.newBuilder()
                      .setKey(rows.from())
                      .setRangeEnd(rows.to())
                      .setSortOrder(SortOrder.DESCEND)
                      .setLimit(1)
                      .build())
              .getKvsList());
    }
    long[] greatest = new long[1];
    Pages.walk(
        etcd,
        rows,
        false,
        page -> greatest[0] = Math.max(greatest[0], greatest(table, field, page)));
    return greatest[0];
  }

  private static long greatest(OpenTable table, FieldPath field, List<KeyValue> rows) {
    return rows.stream()
        .map(row -> field.in(table.codec().decode(row.getValue())))
        .mapToLong(Long.class::cast)
        .reduce(0, Math::max);
  }
}
