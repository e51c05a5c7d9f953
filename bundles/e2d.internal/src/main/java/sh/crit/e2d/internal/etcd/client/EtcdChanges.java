package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.SpooledChanges;

/**
 * Reads the changes of an etcd, revision by revision, and applies them to another etcd.
 *
 * <p><b>Lifecycle, errors, cancellation</b> as {@link EtcdCluster}. <b>Threading.</b> May be called
 * from any thread. A feed or a replay is used by one thread at a time, except that any thread may
 * call {@code close}.
 */
public interface EtcdChanges {
  /**
   * Opens a feed of all changes of all keys, starting at a revision that may be in the future.
   *
   * @param from the first revision to return
   * @param deadline how long to wait for the member to confirm the watch
   * @throws E2dException COMPACTED if that revision no longer exists; also thrown by the feed
   */
  Feed watch(String endpoint, long from, Duration deadline) throws E2dException;

  /**
   * The time to live that a lease was granted with, in seconds; empty if there is no such lease.
   */
  OptionalLong grantedTtl(String endpoint, long lease, Duration deadline) throws E2dException;

  /**
   * Returns the leases that have not expired. This takes one request per lease.
   *
   * @param most the maximum number of leases
   * @param deadline the time limit for each request
   * @return empty if there are more than {@code most}, or if this implementation cannot list them
   */
  Optional<List<LiveLease>> leases(String endpoint, int most, Duration deadline)
      throws E2dException;

  /** Returns the fingerprint of a lease's keys, as defined by {@link KnownLeases.Lease}. */
  long leaseKeys(String endpoint, long lease, Duration deadline) throws E2dException;

  /**
   * Like {@link #leaseKeys}, but also passes each key to the consumer, in any order. The keys are
   * streamed because they may not fit in the heap.
   */
  long leasedKeys(String endpoint, long lease, Consumer<Bytes> keys, Duration deadline)
      throws E2dException;

  /**
   * A lease of a running etcd.
   *
   * @param ttlSeconds the time to live that it was granted with
   * @param deadline when it expires unless it is renewed, by this machine's clock
   */
  record LiveLease(long id, long ttlSeconds, Instant deadline) {}

  /**
   * Starts to apply changes to an etcd that nobody else writes to. That etcd's leases are kept
   * alive until the replay is closed.
   *
   * @param deadline the time limit for each call on the replay
   */
  Replay replay(String endpoint, Duration deadline) throws E2dException;

  /** A stream of changes, which must be closed. It buffers only a few megabytes. */
  interface Feed extends AutoCloseable {
    /**
     * The next revision with all its changes, in the order in which they were made.
     *
     * @param wait how long to wait for it
     * @return empty if there was none in that time
     * @throws E2dException if the feed has failed; all further calls fail too
     */
    Optional<Revision> next(Duration wait) throws E2dException;

    @Override
    void close();
  }

  /** Applies changes; must be closed. */
  interface Replay extends AutoCloseable {

    /**
     * Grants a lease, unless one with this id exists.
     *
     * @param ttlSeconds at least 1
     */
    void grant(long lease, long ttlSeconds) throws E2dException;

    /**
     * Grants a lease, or gives an existing lease with this ID the new time to live. This is needed
     * because a client may have revoked a lease and granted another one with the same ID.
     */
    void regrant(long lease, long ttlSeconds) throws E2dException;

    /**
     * Applies all changes of a revision in one transaction.
     *
     * @return the new revision
     * @throws E2dException PRECONDITION_FAILED if the changes do not match the current state: a key
     *     to put has a different history, or a key to delete is missing. If the mismatch shows only
     *     in the number of keys in a deleted range, the changes have been applied nevertheless
     */
    long apply(Revision revision) throws E2dException;

    /**
     * Whether a lease has expired despite its keep-alives, because etcd or this process was
     * stalled. If so, a failure of the replay does not mean that the changes are faulty.
     */
    boolean hasLostLease() throws E2dException;

    @Override
    void close();
  }

  /**
   * All changes of one revision.
   *
   * @param number the revision
   * @param observed when this machine received the revision, by its own clock
   * @param changes at least one change, in order. A key may be deleted, put, and deleted again. The
   *     list may not fit in the heap ({@link SpooledChanges}), so iterate over it and do not copy
   *     it
   */
  record Revision(long number, Instant observed, List<Change> changes) {
    public Revision {
      Objects.requireNonNull(observed, "observed");
      changes = changes instanceof SpooledChanges ? changes : List.copyOf(changes);
    }
  }

  /** A change of one key. */
  sealed interface Change {
    /** The key. */
    Bytes key();
  }

  /**
   * A key got a value.
   *
   * @param lease the lease of the key, 0 for none
   * @param created the revision at which the key was created
   * @param version the number of puts since its creation, from 1
   */
  record Put(Bytes key, Bytes value, long lease, long created, long version) implements Change {
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
    }
  }

  /** A key was deleted. */
  record Delete(Bytes key) implements Change {
    public Delete {
      Objects.requireNonNull(key, "key");
    }
  }
}
