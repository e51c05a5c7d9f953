package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.List;
import java.util.function.ToLongFunction;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.key.KeyBytes;

/** Reads ranges of any length page by page. */
public final class Pages {
  private static final int KEYS = 500;

  /**
   * The maximum number of keys per request. For each request etcd counts all keys up to the end of
   * the range, so many small requests are slow.
   */
  private static final int MAX_READ = 5000;

  private static final int FIRST_READ = 16;

  /**
   * The target size of a response. The number of keys to request is estimated from the previous
   * response.
   */
  private static final long READ_BYTES = 4 << 20;

  private Pages() {}

  /**
   * Visits all pages of a range, each at the newest revision; returns the sum of the visitor's
   * results.
   */
  public static long walk(
      Etcd etcd, KeyRange range, boolean keysOnly, ToLongFunction<List<KeyValue>> work) {
    return walk(etcd, range, 0, keysOnly, work);
  }

  /**
   * Visits all pages of a range at one revision. With 0, each page is read at the newest revision.
   */
  public static long walk(
      Etcd etcd,
      KeyRange range,
      long revision,
      boolean keysOnly,
      ToLongFunction<List<KeyValue>> work) {
    long sum = 0;
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(range.from())
            .setRangeEnd(range.to())
            .setRevision(revision)
            .setKeysOnly(keysOnly)
            .setLimit(FIRST_READ);
    while (true) {
      RangeResponse read = etcd.range(request.build());
      int count = read.getKvsCount();
      for (int at = 0; at < count; at += KEYS) {
        sum += work.applyAsLong(read.getKvsList().subList(at, Math.min(count, at + KEYS)));
      }
      if (!read.getMore()) {
        return sum;
      }
      request
          .setKey(KeyBytes.after(read.getKvs(count - 1).getKey()))
          .setLimit(Math.max(1, Math.min(MAX_READ, READ_BYTES * count / read.getSerializedSize())));
    }
  }
}
