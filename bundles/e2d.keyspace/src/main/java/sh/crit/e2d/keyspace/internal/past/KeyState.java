package sh.crit.e2d.keyspace.internal.past;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.etcd.Bytes;

/**
 * Keys and their values at one revision. They stay on disk until this is closed, in files without
 * names, of which a killed process leaves nothing. It can be read any number of times, by one
 * thread at a time.
 */
public interface KeyState extends AutoCloseable {

  long revision();

  /** Returns where it was read, such as "etcd's own history". */
  String source();

  /** Begins to read the keys, in etcd's order. */
  Cursor keys();

  /** Reads the value of one of its keys. */
  Bytes value(Key key) throws E2dException;

  @Override
  void close();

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
