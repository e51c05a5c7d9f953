package sh.crit.e2d.db.lock;

import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/** The leadership in an election, held until it is closed or lost. */
@ProviderType
public interface Leadership extends HeldLock {
  /**
   * Changes the value that other clients see.
   *
   * @throws E2dbException LOCK_LOST if this client is no longer the leader
   */
  void proclaim(String value);
}
