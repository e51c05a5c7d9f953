package sh.crit.e2d.gossip.internal;

import java.util.Optional;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.api.error.E2dException;

/** Supplies the TLS context with which the CA key secures gossip. */
@FunctionalInterface
interface GossipCredentials {
  /** For a node without a CA key. */
  GossipCredentials NONE = Optional::empty;

  /**
   * Loads the TLS context. Called before each attempt to join the gossip group.
   *
   * @return empty only if no CA key is configured
   * @throws E2dException if gossip must be secured and cannot be; the node then sends nothing
   */
  Optional<SSLContext> load() throws E2dException;

  /**
   * Whether the last loaded context accepts a CA key that has since been removed. The caller must
   * then reconnect, because open connections and resumable TLS sessions would outlive that key.
   */
  default boolean isWithdrawn() {
    return false;
  }
}
