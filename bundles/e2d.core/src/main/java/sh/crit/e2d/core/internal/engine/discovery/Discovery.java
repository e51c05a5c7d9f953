package sh.crit.e2d.core.internal.engine.discovery;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;

/**
 * Queries the configured discovery provider. Calls block, so they must not be made on the engine's
 * decision thread.
 */
public interface Discovery {
  /**
   * The gossip addresses of the peers. Host names are resolved where possible.
   *
   * @throws E2dException when the provider is missing or fails
   */
  List<HostPort> ask() throws E2dException;

  /**
   * Confirms this node's address before the cluster records it. This is needed because a cluster
   * may contact a new node before that node has a discovery result.
   *
   * @throws E2dException if the node is switching to another address
   */
  default void confirmAddress() throws E2dException {}

  /**
   * Finds out what runs at a discovered address.
   *
   * @param peerPort this node's etcd peer port. It is assumed for the probed node too, because
   *     discovery does not report peer ports, and they are usually the same
   */
  default Occupant probe(HostPort gossip, int peerPort) {
    return Occupant.UNKNOWN;
  }

  /**
   * Returns the platform (such as a cloud) that reports the states of machines; empty if no
   * provider supports that. Does not block, and always returns the same instance.
   */
  default Optional<Platform> platform() {
    return Optional.empty();
  }
}
