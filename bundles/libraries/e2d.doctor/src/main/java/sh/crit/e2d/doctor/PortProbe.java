package sh.crit.e2d.doctor;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Port;

/**
 * One attempt to connect to a port, made so that the listening application does not notice it.
 *
 * <p>etcd logs each connection to a TLS port that closes without a TLS handshake, and TLS
 * handshakes are expensive. So the probe holds back the final ACK of the TCP handshake, and resets
 * the connection instead. Only the two kernels take part, so the port of a busy or hung application
 * also counts as open.
 *
 * <p>This needs Linux's TCP_QUICKACK. Without it, etcd may log each probe, so the node then probes
 * only every five minutes.
 *
 * <p>Connections are not kept open between probes, because an established connection would still
 * pass a firewall that blocks new connections.
 *
 * @param millis the round-trip time, if the port is open
 */
public record PortProbe(HostPort address, Outcome outcome, long millis) {
  /**
   * The connect timeout. It allows for one retransmission of the SYN, which Linux resends after one
   * second.
   */
  static final int TIMEOUT_MILLIS = 2_000;

  /** The result of an attempt. */
  public enum Outcome {
    OPEN("open", ""),
    REFUSED(
        "connection refused",
        "check that e2d runs there and listens on that address, and that no firewall rejects it"),
    TIMEOUT(
        "timeout",
        "check that the machine is up, and allow that TCP port in the firewalls between the nodes"),
    NO_ROUTE(
        "no route to the host",
        "check that the machine is up, and check its address, the routes and the firewalls"),
    NO_SUCH_NAME("no such name", "correct the name, or add it to DNS or /etc/hosts"),
    /** A local failure, which says nothing about the other node. */
    UNTRIED("no socket could be opened", "check the limit of open files on this machine");

    private final String words;
    private final String remedy;

    Outcome(String words, String remedy) {
      this.words = words;
      this.remedy = remedy;
    }
  }

  /** Tries a port. Blocks for up to two seconds after the name has been resolved. */
  public static PortProbe of(HostPort address) {
    InetSocketAddress target = new InetSocketAddress(address.host(), address.port());
    if (target.isUnresolved()) {
      return failure(address, Outcome.NO_SUCH_NAME);
    }
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      if (delaysAcknowledgements(socket)) {
        socket.setSoLinger(true, 0);
      }
      return connect(socket, address, target);
    } catch (IOException e) {
      return failure(address, Outcome.UNTRIED);
    }
  }

  /** Whether this system can hide probes from the remote application, as Linux can. */
  public static boolean isUnnoticed() {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      return delaysAcknowledgements(socket);
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean delaysAcknowledgements(Socket socket) throws IOException {
    // Also check the option's value: where TCP_QUICKACK has an effect, a new socket has it enabled.
    boolean works =
        socket.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)
            && socket.getOption(ExtendedSocketOptions.TCP_QUICKACK);
    if (works) {
      socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
    }
    return works;
  }

  private static PortProbe connect(Socket socket, HostPort address, InetSocketAddress target) {
    long begin = System.nanoTime();
    try {
      socket.connect(target, TIMEOUT_MILLIS);
      return new PortProbe(
          address, Outcome.OPEN, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    } catch (SocketTimeoutException e) {
      return failure(address, Outcome.TIMEOUT);
    } catch (ConnectException e) {
      return failure(address, Outcome.REFUSED);
    } catch (BindException e) {
      return failure(address, Outcome.UNTRIED);
    } catch (IOException e) {
      return failure(address, Outcome.NO_ROUTE);
    }
  }

  private static PortProbe failure(HostPort address, Outcome outcome) {
    return new PortProbe(address, outcome, Measurements.UNKNOWN);
  }

  public boolean isOpen() {
    return outcome == Outcome.OPEN;
  }

  /** Whether the port was tried and not reached. */
  public boolean hasFailed() {
    return !isOpen() && outcome != Outcome.UNTRIED;
  }

  /** Describes a failure as "cannot reach ...". The name of the other node may be empty. */
  public String problem(String node, Port port) {
    return "cannot reach the %s port%s at %s: %s"
        .formatted(word(port), node.isEmpty() ? "" : " of " + node, address, outcome.words);
  }

  /** What the operator can do about a failure. */
  public String remedy() {
    return outcome.remedy;
  }

  static String word(Port port) {
    return port.name().toLowerCase(Locale.ROOT);
  }
}
