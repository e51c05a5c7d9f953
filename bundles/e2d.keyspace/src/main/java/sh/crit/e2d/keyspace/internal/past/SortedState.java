package sh.crit.e2d.keyspace.internal.past;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** A state with the keys whose last change in {@code changes} is not a deletion. */
record SortedState(long revision, String source, LastChanges changes) implements KeyState {

  /** Like {@link Past.Reading#copy}. */
  static KeyState copy(KeyState state, Filter wanted, TemporaryDirectory temporary)
      throws E2dException {
    LastChanges changes = new LastChanges(temporary);
    try {
      state.forEach((place, key) -> {
        if (wanted.test(place, key)) {
          changes.append(
              key.modified(),
              new EtcdChanges.Put(key.name(), state.value(key), key.lease(), key.created(), 0));
        }
      });
      changes.sort();
      return new SortedState(state.revision(), state.source(), changes);
    } catch (E2dException | RuntimeException e) {
      changes.close();
      throw e;
    }
  }

  @Override
  public Cursor keys() {
    return changes.keys(key -> !LastChanges.isDeleted(key));
  }

  @Override
  public Optional<Key> find(Bytes name) throws E2dException {
    return changes.find(name).filter(key -> !LastChanges.isDeleted(key));
  }

  @Override
  public Bytes value(Key key) throws E2dException {
    return changes.value(key);
  }

  @Override
  public void close() {
    changes.close();
  }
}
