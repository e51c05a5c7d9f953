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
   * Reads ranges, as many in one request as etcd accepts. The commit depends on a range only after
   * a call of {@link #rely}.
   *
   * @throws Conflict if the table's description has changed
   */
  List<RangeResponse> ranges(OpenTable table, List<RangeRequest.Builder> requests);

  /** Makes the commit depend on an answer of {@link #ranges}. */
  void rely(OpenTable table, RangeRequest.Builder request, RangeResponse answer);

  /** Reads single keys, in the order of the keys; missing ones are omitted. */
  List<RangeResponse> keys(OpenTable table, List<ByteString> keys);

  /**
   * Returns the table's state, which is fixed for the lifetime of this reader. Another thread may
   * see a newer state at any time, and a plan made for one state must not be used with reads that
   * compare another.
   */
  TableState state(OpenTable table);

  /** Returns the revision of the reads; 0 before the first one. */
  long revision();

  /** Returns the ID of the cluster; 0 before the first read. */
  long cluster();

  /**
   * Returns rows that were written and are not in etcd yet, by key; null stands for a deleted row.
   */
  Map<ByteString, Map<String, Object>> pending(OpenTable table);
}
