package sh.crit.e2d.gossip.internal;

import java.util.Optional;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;

/** Supplies the TLS context that secures gossip. */
@FunctionalInterface
interface GossipCredentials {
  /** For gossip that is not secured. */
  GossipCredentials NONE = Optional::empty;

  /**
   * Called before each attempt to join.
   *
   * @return empty only if gossip is configured to be unsecured
   * @throws E2dException if it has to be secured and cannot be; then nothing is sent at all
   */
  Optional<SSLContext> load() throws E2dException;

  /**
   * Whether the last loaded context accepts a key that has since been withdrawn. Open connections
   * and resumable sessions would outlive that key.
   */
  default boolean isWithdrawn() {
    return false;
  }
}
