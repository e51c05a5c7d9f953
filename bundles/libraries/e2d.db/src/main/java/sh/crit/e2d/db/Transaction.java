package sh.crit.e2d.db;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.lock.HeldLock;

/**
 * Several operations that are applied together or not at all, isolated from all other transactions
 * (serializable). Usable until its work returns; threads that share it run one at a time.
 */
@ProviderType
public interface Transaction {
  /**
   * Returns the table inside of this transaction.
   *
   * @param table of {@link E2db#table}
   */
  <T> E2dbTable<T> in(E2dbTable<T> table);

  /**
   * Makes the commit depend on a lock: etcd checks that it is still held.
   *
   * @throws E2dbException LOCK_LOST if it is already lost; if it is lost later, the commit throws
   *     it
   */
  void holding(HeldLock lock);

  /** The work of a transaction. It may run several times, so it should have no other effects. */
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
