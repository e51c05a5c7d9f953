package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers where the last rows of each range began when they were last read. etcd visits all keys
 * of a range to return its last ones, so the next query for the newest rows starts from the
 * remembered key. Thread-safe.
 */
public final class RangeEnds {
  private static final int MAX = 256;

  private final Map<KeyRange, ByteString> begins =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<KeyRange, ByteString> eldest) {
          return size() > MAX;
        }
      };

  /** Returns where the last rows of a range began. */
  public synchronized Optional<ByteString> begin(KeyRange range) {
    return Optional.ofNullable(begins.get(range));
  }

  /** Remembers the first key of the last rows of a range. */
  public synchronized void begin(KeyRange range, ByteString key) {
    begins.put(range, key);
  }
}
