package sh.crit.e2d.core.internal.osgi;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;

/**
 * Normalizes addresses from discovery. An address can be written as a host name, as the IP address
 * that the name resolves to, or in several IPv6 notations. Nodes are recognised by the address that
 * they announce in gossip, so each address is converted to that form.
 */
final class AddressForms {
  /** The address to which Debian resolves a machine's own name, even without a network. */
  private static final String OWN_NAME = "127.0.1.1";

  private final Collection<HostPort> announced;
  private final Map<HostPort, HostPort> byResolved = new HashMap<>();

  /**
   * @param addresses the addresses of this node and of the nodes seen in gossip, as they announce
   *     them
   */
  AddressForms(Collection<HostPort> addresses) {
    this.announced = addresses;
    for (HostPort address : addresses) {
      resolved(address).ifPresent(resolved -> byResolved.putIfAbsent(resolved, address));
    }
  }

  /**
   * Converts each address to the form that its node announces, or else to its resolved form. An
   * address that does not resolve stays unchanged.
   */
  List<HostPort> of(List<HostPort> found) {
    return found.stream().map(this::of).distinct().toList();
  }

  /** Converts a machine's host like any other address, given the gossip port of its node. */
  CloudMachine of(CloudMachine machine, int port) {
    if (machine.host().isEmpty()) {
      return machine;
    }
    String host = of(new HostPort(machine.host(), port)).host();
    return new CloudMachine(machine.id(), host, machine.zone(), machine.state());
  }

  private HostPort of(HostPort found) {
    if (announced.contains(found)) {
      return found;
    }
    return resolved(found)
        .map(resolved -> byResolved.getOrDefault(resolved, here(resolved).orElse(resolved)))
        .orElse(found);
  }

  /**
   * Maps a loopback address to the address that this machine announces, if there is one. This is
   * needed on Debian, where a machine resolves its own name to 127.0.1.1, while other machines
   * resolve that name to its real address. If only one announced address has the same port,
   * 127.0.1.1 maps to it even if the machine has only a loopback interface.
   */
  private Optional<HostPort> here(HostPort resolved) {
    if (!isLoopback(resolved)) {
      return Optional.empty();
    }
    List<Map.Entry<HostPort, HostPort>> same =
        byResolved.entrySet().stream()
            .filter(each -> each.getKey().port() == resolved.port())
            .toList();
    boolean alone = same.size() == 1 && resolved.host().equals(OWN_NAME);
    return same.stream()
        .filter(each -> alone || isInterface(each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean isLoopback(HostPort literal) {
    return literal.host().startsWith("127.") || literal.host().equals("0:0:0:0:0:0:0:1");
  }

  private static boolean isInterface(HostPort literal) {
    try {
      return !isLoopback(literal)
          && NetworkInterface.getByInetAddress(InetAddress.getByName(literal.host())) != null;
    } catch (IOException e) {
      // An interface has just disappeared.
      return false;
    }
  }

  /**
   * Resolves an address. Returns empty instead of failing if the name does not resolve, because the
   * address must still count as a peer.
   */
  private static Optional<HostPort> resolved(HostPort address) {
    try {
      String literal = InetAddress.getByName(address.host()).getHostAddress();
      return Optional.of(new HostPort(literal, address.port()));
    } catch (UnknownHostException unknown) {
      return Optional.empty();
    }
  }
}
