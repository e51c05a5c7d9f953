package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.past.Past;

/**
 * A state from a snapshot file that is not known to belong to the cluster's history. Its revisions
 * cannot be compared with the cluster's, so it reports revision 0, older than every existing key.
 */
record ForeignState(KeyState state) implements KeyState {

  private static final int SAMPLE = 1000;

  /**
   * Whether the file belongs to the cluster's history: among sampled keys, at least one has the
   * same mod revision in both, and all such keys have the same value.
   */
  static boolean sharesHistory(Past.Reading file, Past.Reading cluster) throws E2dException {
    if (file.latest() > cluster.latest()) {
      return false;
    }
    // Sample the cluster's oldest records, because they are the most likely to be in the file.
    Deque<KeyRecord> oldest = new ArrayDeque<>();
    cluster.newestFirst((record, value) -> {
      if (!record.deletion()) {
        oldest.addLast(record);
      }
      if (oldest.size() > SAMPLE) {
        oldest.removeFirst();
      }
      return true;
    });
    Set<Bytes> names = oldest.stream().map(KeyRecord::key).collect(Collectors.toSet());
    try (KeyState then = file.state(names::contains, file.latest());
        KeyState now = cluster.state(names::contains, cluster.latest())) {
      int same = 0;
      KeyState.Cursor keys = then.keys();
      for (Optional<Key> key = keys.next(); key.isPresent(); key = keys.next()) {
        Optional<Key> other = now.find(key.get().name());
        if (other.isPresent() && other.get().modified() == key.get().modified()) {
          if (!now.value(other.get()).equals(then.value(key.get()))) {
            return false;
          }
          same++;
        }
      }
      return same > 0;
    }
  }

  @Override
  public long revision() {
    return 0;
  }

  @Override
  public String source() {
    return state.source();
  }

  @Override
  public Cursor keys() {
    return state.keys();
  }

  @Override
  public Optional<Key> find(Bytes name) throws E2dException {
    return state.find(name);
  }

  @Override
  public Bytes value(Key key) throws E2dException {
    return state.value(key);
  }

  @Override
  public void close() {
    state.close();
  }
}
