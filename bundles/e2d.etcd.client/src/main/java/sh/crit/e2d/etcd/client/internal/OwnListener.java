package sh.crit.e2d.etcd.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.transport.MemberUrl;

/**
 * The address at which this node's etcd listens. If the advertised address belongs to a gateway or
 * load balancer, the node connects to the listen address instead, because many gateways do not
 * route a machine's traffic back to that machine.
 *
 * @param advertised the address at which other machines reach this etcd
 * @param listener the address at which this machine reaches it
 */
record OwnListener(HostPort advertised, HostPort listener) {
  /** The timeout for a DNS lookup, because a node must reach its own etcd even while DNS hangs. */
  private static final Duration LOOKUP = Duration.ofMillis(500);

  /** Creates the listener from the two URLs; empty if either is missing. */
  static Optional<OwnListener> of(String advertisedUrl, String listenUrl) {
    return MemberUrl.parse(advertisedUrl)
        .map(url -> new HostPort(url.host(), url.port()))
        .flatMap(advertised ->
            MemberUrl.parse(listenUrl)
                .map(url -> new HostPort(reachable(url.host()), url.port()))
                .map(listener -> new OwnListener(advertised, listener)));
  }

  /** Returns the host to connect to for a listen host: a wildcard address becomes loopback. */
  static String reachable(String host) {
    return switch (host) {
      case "0.0.0.0" -> "127.0.0.1";
      case "::" -> "::1";
      default -> host;
    };
  }

  /**
   * Redirects the endpoint to this listener if it is the advertised address, and that address is
   * not on this machine.
   */
  Endpoint applyTo(Endpoint endpoint) {
    return endpoint.name().equals(advertised) && !isOfThisMachine(advertised.host())
        ? new Endpoint(advertised, listener, endpoint.tls())
        : endpoint;
  }

  private static boolean isOfThisMachine(String host) {
    try {
      InetAddress address = MemberSockets.lookUp(host, Deadline.after(LOOKUP))[0];
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
