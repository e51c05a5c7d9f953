package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers, for each key range, the key at which its last few rows began in the previous query.
 * etcd visits all keys of a range to return the last few, so the next such query starts from the
 * remembered key instead. Thread-safe.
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

  /** Returns the remembered key at which the last few rows of a range began. */
  public synchronized Optional<ByteString> begin(KeyRange range) {
    return Optional.ofNullable(begins.get(range));
  }

  /** Remembers the key at which the last few rows of a range begin. */
  public synchronized void begin(KeyRange range, ByteString key) {
    begins.put(range, key);
  }
}
