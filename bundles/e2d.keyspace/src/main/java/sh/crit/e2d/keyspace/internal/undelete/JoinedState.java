package sh.crit.e2d.keyspace.internal.undelete;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.past.KeyState;

/**
 * A state that consists of all keys of {@code selected}, followed by some keys of {@code others}.
 *
 * @param names the keys that are taken from {@code others}
 */
record JoinedState(KeyState selected, KeyState others, Set<Bytes> names) implements KeyState {
  @Override
  public long revision() {
    return selected.revision();
  }

  @Override
  public String source() {
    return selected.source();
  }

  @Override
  public Cursor keys() {
    Cursor first = selected.keys();
    Cursor second = others.keys();
    return () -> {
      Optional<Key> next = first.next();
      if (next.isEmpty()) {
        do {
          next = second.next();
        } while (next.isPresent() && !names.contains(next.get().name()));
      }
      return next;
    };
  }

  @Override
  public Optional<Key> find(Bytes name) throws E2dException {
    return (names.contains(name) ? others : selected).find(name);
  }

  @Override
  public Bytes value(Key key) throws E2dException {
    return (names.contains(key.name()) ? others : selected).value(key);
  }

  @Override
  public void close() {
    selected.close();
    others.close();
  }
}
