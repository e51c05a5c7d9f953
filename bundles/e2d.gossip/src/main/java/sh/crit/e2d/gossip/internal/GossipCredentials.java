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
   * Whether the context that was loaded last accepts a key that is no longer valid. Connections
   * that are open, and sessions that can be resumed, would outlive it.
   */
  default boolean isWithdrawn() {
    return false;
  }
}
