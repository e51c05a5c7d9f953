package sh.crit.e2d.db.internal.query;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.db.internal.key.KeyBytes;
import sh.crit.e2d.db.internal.model.FieldPath;
import sh.crit.e2d.db.internal.model.IndexModel;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;

/**
 * The key ranges that a query reads: ranges of the rows themselves, or of an index.
 *
 * @param index the index that is read; empty if the rows are read directly
 * @param ranges the ranges, in ascending order and without overlap
 * @param gaps the check for rows that the index misplaces or omits; if there are any, the index
 *     cannot be used
 */
record AccessPath(Optional<IndexModel> index, List<KeyRange> ranges, IndexGaps gaps) {

  /** Returns the fields of the index, or those of the primary key if no index is given. */
  static List<FieldPath> fields(OpenTable table, Optional<IndexModel> index) {
    return index.map(IndexModel::fields).orElse(table.model().key());
  }

  static ByteString prefix(OpenTable table, String secret, Optional<IndexModel> index) {
    return index.map(one -> table.index(one, secret)).orElse(table.rows());
  }

  /**
   * Returns the etcd key that an uncommitted row, or its index entry, would have in these ranges;
   * empty if it would be outside of them.
   */
  Optional<ByteString> place(
      OpenTable table, String secret, ByteString key, Map<String, Object> document) {
    return index
        .map(one -> table.places(one, secret, key, document))
        .orElseGet(() -> List.of(table.row(key)))
        .stream()
        .filter(place -> ranges.stream().anyMatch(range -> range.holds(place)))
        .findFirst();
  }

  /** Returns the ranges that remain after this position, in the direction of the scan. */
  AccessPath after(ByteString place, boolean reverse) {
    List<KeyRange> left =
        ranges.stream()
            .map(range ->
                range.and(
                    reverse
                        ? new KeyRange(ByteString.EMPTY, place)
                        : new KeyRange(KeyBytes.after(place), range.to())))
            .filter(range -> !range.isEmpty())
            .toList();
    // No gap check is needed, because the first page found no gaps at this revision.
    return new AccessPath(index, left, IndexGaps.NONE);
  }

  String name() {
    return index.map(IndexModel::name).orElse("");
  }
}
