package sh.crit.e2d.internal.node;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;

/**
 * Lets discovery select the address that this node advertises. An OSGi service of e2d, which
 * plugins do not implement.
 *
 * <p><b>Threading.</b> Any thread; may block for name lookups. <b>Cancellation.</b> An interrupt
 * ends the wait, but not a change of the address.
 */
public interface NodeAddress {
  /**
   * Whether the address was guessed from several candidates, and discovery has never confirmed it.
   */
  boolean isProvisional();

  /**
   * Selects this node's address from the discovered peers. Returns normally if the current address
   * remains in force. Otherwise it changes the address, which restarts the components that use it,
   * and throws.
   *
   * @param peers gossip addresses, which may include this node's
   * @throws E2dException if the address has changed or is changing, so the caller must not use the
   *     old one
   */
  void follow(List<HostPort> peers) throws E2dException;

  /**
   * Returns a mismatch if the peers include an address of this machine other than the advertised
   * one.
   */
  Optional<Mismatch> mismatch(List<HostPort> peers);

  /**
   * A difference between the advertised and the discovered address.
   *
   * @param detail both addresses and the cause, in one line
   */
  record Mismatch(String detail, String remedy) {}
}
