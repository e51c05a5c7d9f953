package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Finds out whether this node and another one accept each other's peer certificate. */
public final class TlsProbe {
  private static final int TIMEOUT_MILLIS = 3_000;

  private TlsProbe() {}

  /**
   * Returns why gossip with a node cannot use the peer certificates; empty if it can.
   *
   * @param source the address on which gossip listens
   */
  public static Optional<String> obstacle(
      PeerIdentity identity, InetAddress source, InetSocketAddress node) {
    Security security = new Security(Optional.empty(), Optional.of(identity), () -> false, () -> 0);
    try (Link link = new Link(security, MismatchedPeers.unlogged())) {
      link.bind(new InetSocketAddress(source, 0));
      link.connect(node, TIMEOUT_MILLIS);
      link.setSoTimeout(TIMEOUT_MILLIS);
      // A node that accepts the certificate reads this invalid preamble, and closes without an
      // alert.
      link.getOutputStream().write(new byte[Preamble.OPENING]);
      link.getInputStream().readNBytes(1);
      return Optional.empty();
    } catch (SecurityMismatch e) {
      return Optional.of(MismatchedPeers.outgoing(node, e, false));
    } catch (IOException e) {
      return Optional.of(
          "no connection with TLS to " + node.getHostString() + ": " + e.getMessage());
    }
  }
}
