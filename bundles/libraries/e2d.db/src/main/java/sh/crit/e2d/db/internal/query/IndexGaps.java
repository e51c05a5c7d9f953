package sh.crit.e2d.db.internal.query;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.db.internal.txn.KeyRange;
import sh.crit.e2d.db.internal.txn.OpenTable;
import sh.crit.e2d.db.internal.txn.Reader;

/**
 * Detects gaps in an index: rows that it has at the wrong position, or omits. An application with
 * an older model writes rows that lack a newer primitive field. The field reads as zero, but an
 * index sorts such rows as null, and a unique constraint has no entry for them.
 *
 * @param nulls the index ranges that would contain the entries of such rows
 * @param equal ranges that all have the same number of keys if there are no such rows
 */
record IndexGaps(List<KeyRange> nulls, List<KeyRange> equal) {
  static final IndexGaps NONE = new IndexGaps(List.of(), List.of());

  /** Returns the requests that check whether the index misplaces or omits any row. */
  List<RangeRequest.Builder> requests() {
    List<RangeRequest.Builder> questions = new ArrayList<>();
    for (KeyRange range : nulls) {
      questions.add(
          RangeRequest.newBuilder()
              .setKey(range.from())
              .setRangeEnd(range.to())
              .setLimit(1)
              .setKeysOnly(true));
    }
    equal.forEach(range -> questions.add(range.counted()));
    return questions;
  }

  /**
   * Whether the answers show that the index misplaces or omits a row. If it does not, a transaction
   * can commit only as long as there is still no such row.
   *
   * @param requests the requests that were sent, in the order of the answers; the requests of this
   *     check must come last
   */
  boolean found(
      OpenTable table,
      Reader reader,
      List<RangeRequest.Builder> requests,
      List<RangeResponse> answers) {
    int from = requests.size() - nulls.size() - equal.size();
    for (int i = from; i < from + nulls.size(); i++) {
      reader.rely(table, requests.get(i), answers.get(i));
      if (answers.get(i).getKvsCount() > 0) {
        return true;
      }
    }
    return answers.stream()
            .skip(from + nulls.size())
            .map(RangeResponse::getCount)
            .distinct()
            .count()
        > 1;
  }
}
