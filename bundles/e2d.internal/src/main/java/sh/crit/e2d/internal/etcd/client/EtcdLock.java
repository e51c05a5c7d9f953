package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * A cluster-wide lock that keeps two nodes from changing the cluster at the same time. The lock is
 * stored in etcd itself, so it needs a quorum. It expires if its holder fails.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}. A call that fails
 * may have taken the lock nevertheless; then the lock expires.
 */
public interface EtcdLock {
  /**
   * The lock's key in etcd. If the key has no lease, the lock is free and the key is overwritten.
   */
  String KEY = "/_e2d/lock/orders";

  /**
   * Takes the lock if it is free, or if an earlier process of this node has left it behind. Never
   * waits.
   *
   * @param endpoints client URLs to try, in this order; not empty
   * @param claim who takes the lock and why; shown to operators whose command the lock blocks
   * @param life how long the lock lasts unless it is renewed, in whole seconds
   * @param deadline the time limit for the whole call
   */
  Answer take(List<String> endpoints, String claim, Duration life, Duration deadline)
      throws E2dException;

  /**
   * Returns who holds the lock and why, as far as one member knows. Needs no quorum.
   *
   * @return empty if the lock is free. Always empty on a companion (an e2d that runs alongside an
   *     externally managed etcd)
   */
  Optional<String> claim(String endpoint, Duration deadline) throws E2dException;

  /**
   * Disarms leftover NOSPACE alarms that served as the lock while the database was full. Does
   * nothing while another alarm blocks writes.
   *
   * @param endpoint the client URL of a voter
   */
  void removeLeftovers(String endpoint, Duration deadline) throws E2dException;

  /** The result of {@link #take}. */
  sealed interface Answer {
    /** The caller has the lock. */
    record Taken(Hold hold) implements Answer {}

    /** Another node holds the lock. {@code claim} says who holds it and why. */
    record HeldBy(String claim) implements Answer {}

    /**
     * The database is full or read-only, so the lock cannot be written, and nobody holds it. This
     * result must not prevent operations that free space.
     */
    record Full(String why) implements Answer {}
  }

  /** A lock that the caller holds. Not thread-safe. */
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
