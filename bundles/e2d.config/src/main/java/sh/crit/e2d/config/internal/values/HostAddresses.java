package sh.crit.e2d.config.internal.values;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds this machine's own address, and resolves host names. */
public interface HostAddresses {
  /**
   * Returns the address at which other machines reach this machine, or a loopback address if it has
   * no other.
   *
   * @param peers the known addresses or host names of the nodes; may include this node
   * @param cloud whether the peers are discovered through a cloud API, which lists their private
   *     addresses
   */
  AdvertisedAddress own(List<String> peers, boolean cloud);

  /**
   * Returns the address that this node advertised before, if this machine still has it. The cluster
   * knows the node by that address.
   *
   * @param recorded the address saved in the data directory; empty for data from e2d 1.0.0 or
   *     older, which advertised the first IPv4 address
   */
  Optional<AdvertisedAddress> previous(Optional<String> recorded);

  /** Returns the recorded address that peer discovery selected, if this machine still has it. */
  Optional<AdvertisedAddress> discovered(String recorded);

  /** Returns the names that resolve within a short timeout, with their addresses. */
  Map<String, InetAddress> resolveSoon(List<String> names);

  /** Resolves a host name or an IP address literal; empty if the name does not resolve. */
  Optional<InetAddress> resolve(String host);
}
