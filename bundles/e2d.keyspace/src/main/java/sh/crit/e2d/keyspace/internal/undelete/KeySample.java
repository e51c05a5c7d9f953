package sh.crit.e2d.keyspace.internal.undelete;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** A set of keys that ignores further keys once it holds two megabytes. */
final class KeySample {
  private static final long MAX_BYTES = 2 << 20;

  private final Set<Bytes> keys = new LinkedHashSet<>();
  private long bytes;

  /** Returns the approximate heap size of a key in a collection, in bytes. */
  static long weight(Bytes key) {
    return key.size() + 100L;
  }

  void add(Bytes key) {
    if (bytes < MAX_BYTES && keys.add(key)) {
      bytes += weight(key);
    }
  }

  boolean remove(Bytes key) {
    boolean removed = keys.remove(key);
    bytes -= removed ? weight(key) : 0;
    return removed;
  }

  boolean contains(Bytes key) {
    return keys.contains(key);
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  List<Bytes> toList() {
    return List.copyOf(keys);
  }
}
