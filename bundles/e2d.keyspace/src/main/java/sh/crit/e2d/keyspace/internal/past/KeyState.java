package sh.crit.e2d.keyspace.internal.past;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Keys and their values at one revision. They stay on disk until the state is closed, in unlinked
 * files, so that a killed process leaves nothing behind. A state can be read any number of times,
 * by one thread at a time.
 */
public interface KeyState extends AutoCloseable {

  long revision();

  /** Describes where the state was read from, such as "etcd's own history". */
  String source();

  /** Returns a new cursor over the keys, in etcd's key order. */
  Cursor keys();

  /**
   * Looks up one key by a full scan. States read from the history override this with a faster
   * search.
   */
  default Optional<Key> find(Bytes name) throws E2dException {
    Cursor cursor = keys();
    Optional<Key> next = cursor.next();
    while (next.isPresent() && !next.get().name().equals(name)) {
      next = cursor.next();
    }
    return next;
  }

  /** Calls the visitor with each key and its index. */
  default void forEach(Visitor visitor) throws E2dException {
    Cursor cursor = keys();
    int place = 0;
    for (Optional<Key> next = cursor.next(); next.isPresent(); next = cursor.next()) {
      visitor.take(place++, next.get());
    }
  }

  /** Reads the value of a key of this state. */
  Bytes value(Key key) throws E2dException;

  @Override
  void close();

  /** Receives keys. */
  interface Visitor {
    void take(int place, Key key) throws E2dException;
  }

  /** Chooses keys. */
  interface Filter {
    boolean test(int place, Key key) throws E2dException;
  }

  /** An iterator over the keys. It need not be closed. */
  interface Cursor {
    /** Returns the next key; empty after the last one. */
    Optional<Key> next() throws E2dException;
  }

  /**
   * A key without its value.
   *
   * @param modified the revision of the key's last change
   * @param lease the lease ID, or 0 for none
   * @param offset the position of the value in the state's file
   * @param size the length of the value
   */
  record Key(Bytes name, long created, long modified, long lease, long offset, int size) {}
}
