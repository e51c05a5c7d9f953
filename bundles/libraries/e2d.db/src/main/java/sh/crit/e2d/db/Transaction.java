package sh.crit.e2d.db;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.lock.HeldLock;

/**
 * Several operations that are applied together or not at all, isolated from all other transactions
 * (serializable). This object is valid until the function that received it returns. If several
 * threads share it, their operations run one at a time.
 */
@ProviderType
public interface Transaction {
  /**
   * Returns a view of the table whose calls are part of this transaction.
   *
   * @param table a table opened with {@link E2db#table}
   */
  <T> E2dbTable<T> in(E2dbTable<T> table);

  /**
   * Makes the commit succeed only if the lock is still held, which etcd checks.
   *
   * @throws E2dbException LOCK_LOST if the lock is already lost; if it is lost later, the commit
   *     throws LOCK_LOST
   */
  void holding(HeldLock lock);

  /** The body of a transaction. It may run several times, so it should have no side effects. */
  @FunctionalInterface
  @ConsumerType
  interface Work<R, X extends Exception> {
    /** Runs the work. */
    R run(Transaction transaction) throws X;
  }

  /** As {@link Work}, without a result. */
  @FunctionalInterface
  @ConsumerType
  interface Action<X extends Exception> {
    /** Runs the work. */
    void run(Transaction transaction) throws X;
  }
}
