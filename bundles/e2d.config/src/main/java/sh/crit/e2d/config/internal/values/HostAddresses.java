package sh.crit.e2d.config.internal.values;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Resolves addresses on this machine. */
public interface HostAddresses {
  /**
   * The address by which other machines reach this one; a loopback address when it has no other.
   *
   * @param peers addresses or names of other nodes, as far as they are known; may include this one
   * @param cloud whether the peers are discovered through a cloud API, which lists their private
   *     addresses
   */
  AdvertisedAddress own(List<String> peers, boolean cloud);

  /**
   * Returns the address that this node advertised before, if this machine still has it. The cluster
   * knows the node by that address.
   *
   * @param recorded the recorded address; empty for data written by e2d 1.0.0 or older, which took
   *     the first IPv4 address
   */
  Optional<AdvertisedAddress> previous(Optional<String> recorded);

  /** The address that discovery has selected earlier, if this machine still has it. */
  Optional<AdvertisedAddress> discovered(String recorded);

  /** Returns the names that resolve within a short timeout, with their addresses. */
  Map<String, InetAddress> resolveSoon(List<String> names);

  /** The address of a name or literal; empty if the name does not resolve. */
  Optional<InetAddress> resolve(String host);
}
