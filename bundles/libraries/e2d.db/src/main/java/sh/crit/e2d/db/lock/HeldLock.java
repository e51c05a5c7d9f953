package sh.crit.e2d.db.lock;

import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * An acquired lock, held until it is closed or lost. A background thread renews it. Safe for use by
 * several threads.
 */
@ProviderType
public interface HeldLock extends AutoCloseable {
  /** Returns the name of the lock. */
  String name();

  /**
   * Returns a fencing token, which is greater than those of all earlier holders. A system to which
   * the holders write should refuse a token that is smaller than one it has seen.
   */
  long token();

  /**
   * Whether the lock is certainly held, according to this machine's clock and etcd's last response.
   */
  boolean isHeld();

  /**
   * Sets a callback for the loss of the lock, whatever the cause. It runs at once if the lock is
   * already lost, and never if the lock is closed first.
   *
   * @param notice receives the reason, once, in a thread of the lock or in the thread that closes
   *     the database
   */
  void onLoss(Consumer<String> notice);

  /**
   * Releases the lock. If etcd does not answer within the timeout of an operation, the lock is
   * released after its time to live.
   */
  @Override
  void close();
}
