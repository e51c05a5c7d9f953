package sh.crit.e2d.db.lock;

import java.time.Duration;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * The named locks and elections of a namespace, which all its clients share. Any string can be a
 * name, except one with an unpaired surrogate (BAD_VALUE). Safe for use by several threads.
 *
 * <p>The locks of a process that dies are released when their time to live expires. A process that
 * is disconnected from etcd uses its own clock to notice the loss in time. A process that was
 * paused, however, may continue for a moment while another process holds the lock. So put work that
 * must not happen twice into a transaction with {@link sh.crit.e2d.db.Transaction#holding}, and
 * pass {@link HeldLock#token} to every other system that the work changes.
 */
@ProviderType
public interface Locks {
  /**
   * Waits for a lock. Callers get it in the order of their calls. Locks are not reentrant: the
   * owner is the returned object, not the thread.
   *
   * @param timeout how long to wait; zero to try once
   * @return empty if the lock was not free in time
   * @throws E2dbException UNAVAILABLE, CLOSED
   */
  Optional<HeldLock> acquire(String name, Duration timeout);

  /** Returns an election. Sends no request. */
  Election election(String name);
}
