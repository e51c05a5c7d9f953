package sh.crit.e2d.db.internal.txn;

import java.util.function.Function;
import sh.crit.e2d.db.internal.etcd.Etcd;

/** Determines whether each table operation runs in its own transaction, or all share one. */
public interface Scope {
  /** Runs read-only work, possibly several times. */
  <R> R read(OpenTable table, Function<Reader, R> work);

  /** As {@link #read}, for a single row by its key. */
  default <R> R get(OpenTable table, Function<Reader, R> work) {
    return read(table, work);
  }

  /** Runs read-only work at an older revision. */
  <R> R readAt(OpenTable table, long revision, Function<Reader, R> work);

  /** Runs work that writes, possibly several times. */
  <R> R write(Function<Attempt, R> work);

  /** Returns the underlying scope, whose operations never join a running transaction. */
  Scope home();

  /** Whether the calling thread's operations are currently part of a transaction. */
  boolean transactional();

  /** Returns the etcd client, for work outside transactions. Not available in a transaction. */
  Etcd etcd();
}
