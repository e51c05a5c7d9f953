package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * One lock for the whole cluster, stored in the cluster itself, so that no two nodes change it at
 * the same time. It needs a quorum, and expires if its holder fails.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}. A call that fails
 * may have taken the lock nevertheless; then the lock expires.
 */
public interface EtcdLock {
  /** The lock's key in etcd. A key without a lease belongs to nobody and is replaced. */
  String KEY = "/_e2d/lock/orders";

  /**
   * Takes the lock if it is free, or if an earlier process of this node has left it behind. Never
   * waits.
   *
   * @param endpoints client URLs to try, in this order; not empty
   * @param claim who takes the lock and why; shown to operators whose command is refused because of
   *     it
   * @param life when the lock expires unless it is renewed; whole seconds
   * @param deadline for the whole call
   */
  Answer take(List<String> endpoints, String claim, Duration life, Duration deadline)
      throws E2dException;

  /**
   * Returns who holds the lock and why, as far as one member knows. Needs no quorum.
   *
   * @return empty if the lock is free, and always for a companion's lock
   */
  Optional<String> claim(String endpoint, Duration deadline) throws E2dException;

  /**
   * Removes a lock that was taken in a full database, if nothing else blocks writes any more.
   *
   * @param endpoint the client URL of a voter
   */
  void removeLeftovers(String endpoint, Duration deadline) throws E2dException;

  /** The result of {@link #take}. */
  sealed interface Answer {
    /** The caller has the lock. */
    record Taken(Hold hold) implements Answer {}

    /** Another node holds the lock. The claim says who holds it and why. */
    record HeldBy(String claim) implements Answer {}

    /**
     * The database is full or read-only, so that no lock can be written; nobody has it. Operations
     * that free space must not be prevented by that.
     */
    record Full(String why) implements Answer {}
  }

  /** The lock as its holder uses it; one thread at a time. */
  interface Hold extends AutoCloseable {
    /**
     * Resets the lock to its full lifetime.
     *
     * @throws E2dException PRECONDITION_FAILED if the lock is lost, STORAGE_UNUSABLE if the
     *     database is full and the lock was not extended; otherwise as {@link EtcdLock}
     */
    void renew(Duration deadline) throws E2dException;

    /** Releases the lock. A failure is logged; then the lock expires. */
    @Override
    void close();
  }
}
