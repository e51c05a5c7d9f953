package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.db.internal.schema.TableState;

/** Reads at one revision, which is either given or fixed by the first read. Not thread-safe. */
public interface Reader {
  /**
   * Reads ranges, as many in one request as etcd accepts. A transaction's commit checks that a
   * range is unchanged only if it is passed to {@link #rely}.
   *
   * @throws Conflict if the table's description (its schema in etcd) has changed
   */
  List<RangeResponse> ranges(OpenTable table, List<RangeRequest.Builder> requests);

  /** Makes the commit fail if the data in a response of {@link #ranges} has changed. */
  void rely(OpenTable table, RangeRequest.Builder request, RangeResponse answer);

  /** Reads single keys, and returns one response for each, which is empty for a missing key. */
  List<RangeResponse> keys(OpenTable table, List<ByteString> keys);

  /**
   * Returns the table's state, which is fixed for the lifetime of this reader. Another thread may
   * load a newer state at any time, but a query plan and its reads must use the same state.
   */
  TableState state(OpenTable table);

  /** Returns the revision of the reads; 0 before the first one. */
  long revision();

  /** Returns the ID of the cluster; 0 before the first read. */
  long cluster();

  /** Returns the transaction's uncommitted rows by key; null stands for a deleted row. */
  Map<ByteString, Map<String, Object>> pending(OpenTable table);
}
