package sh.crit.e2d.core.internal.engine.discovery;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;

/** Asks the configured discovery provider. Blocks, so it is not called on the decision thread. */
public interface Discovery {
  /**
   * The gossip addresses of the peers. Host names are resolved where possible.
   *
   * @throws E2dException when the provider is missing or fails
   */
  List<HostPort> ask() throws E2dException;

  /**
   * Checks this node's address before the cluster records it. A cluster may contact a new node
   * before that node's discovery has answered.
   *
   * @throws E2dException if the node is switching to another address
   */
  default void confirmAddress() throws E2dException {}

  /**
   * Finds out what runs at a discovered address.
   *
   * @param peerPort this node's peer port; discovery does not report the other nodes' peer ports,
   *     which are usually the same
   */
  default Occupant probe(HostPort gossip, int peerPort) {
    return Occupant.UNKNOWN;
  }

  /**
   * Returns the platform, which reports the states of machines; empty if there is no provider for
   * that. Does not block, and always returns the same instance.
   */
  default Optional<Platform> platform() {
    return Optional.empty();
  }
}
