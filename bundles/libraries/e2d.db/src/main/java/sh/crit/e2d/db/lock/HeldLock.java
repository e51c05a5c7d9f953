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
   * Returns a fencing token, which is greater than the tokens of all earlier holders. An external
   * system that the holders write to should refuse a token that is smaller than one it has already
   * seen.
   */
  long token();

  /**
   * Whether the lock is certainly held, according to this machine's clock and etcd's last response.
   */
  boolean isHeld();

  /**
   * Sets a callback for the loss of the lock, whatever the cause. The callback runs at once if the
   * lock is already lost, and never if the lock is closed first.
   *
   * @param notice is called once with the reason, in a background thread of the lock or in the
   *     thread that closes the database
   */
  void onLoss(Consumer<String> notice);

  /**
   * Releases the lock. If etcd does not respond within the operation timeout, the lock is released
   * when its time to live expires.
   */
  @Override
  void close();
}
