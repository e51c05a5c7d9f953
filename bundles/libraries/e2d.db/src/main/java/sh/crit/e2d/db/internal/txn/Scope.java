package sh.crit.e2d.db.internal.txn;

import java.util.function.Function;
import sh.crit.e2d.db.internal.etcd.Etcd;

/** Determines whether each operation runs in its own transaction, or all run in the same one. */
public interface Scope {
  /** Reads; the work may be run several times. */
  <R> R read(OpenTable table, Function<Reader, R> work);

  /** As {@link #read}, for a single row by its key. */
  default <R> R get(OpenTable table, Function<Reader, R> work) {
    return read(table, work);
  }

  /** Reads at an older revision. */
  <R> R readAt(OpenTable table, long revision, Function<Reader, R> work);

  /** Writes; the work may be run several times. */
  <R> R write(Function<Attempt, R> work);

  /** Returns the scope of operations that are never part of a transaction. */
  Scope home();

  /** Whether the operations of this thread are part of a transaction now. */
  boolean transactional();

  /**
   * Returns the etcd client for operations that cannot be part of a transaction; not available
   * inside a transaction.
   */
  Etcd etcd();
}
