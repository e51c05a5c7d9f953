package sh.crit.e2d.keyspace.internal.past;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

/**
 * Keys and their values at one revision. They stay on disk until this is closed, in unnamed files,
 * so that a killed process leaves nothing behind. It can be read any number of times, by one thread
 * at a time.
 */
public interface KeyState extends AutoCloseable {

  long revision();

  /** Returns where it was read, such as "etcd's own history". */
  String source();

  /** Begins to read the keys, in etcd's order. */
  Cursor keys();

  /**
   * Looks up one key. A state that was read from the history does not need a full scan for this.
   */
  default Optional<Key> find(Bytes name) throws E2dException {
    Cursor cursor = keys();
    Optional<Key> next = cursor.next();
    while (next.isPresent() && !next.get().name().equals(name)) {
      next = cursor.next();
    }
    return next;
  }

  /** Passes on each key with its index. */
  default void forEach(Visitor visitor) throws E2dException {
    Cursor cursor = keys();
    int place = 0;
    for (Optional<Key> next = cursor.next(); next.isPresent(); next = cursor.next()) {
      visitor.take(place++, next.get());
    }
  }

  /** Reads the value of one of its keys. */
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

  /** A position among the keys, which need not be closed. */
  interface Cursor {
    /** Returns the next key; empty after the last one. */
    Optional<Key> next() throws E2dException;
  }

  /**
   * A key without its value.
   *
   * @param modified the revision of its last change
   * @param lease 0 for none
   * @param offset where its value is kept
   * @param size the length of its value
   */
  record Key(Bytes name, long created, long modified, long lease, long offset, int size) {}
}
