package sh.crit.e2d.etcd.proxy.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.etcd.internal.tls.PrivatePortKeys;

/**
 * The client port of an etcd that is read-only for clients. It listens on loopback, and accepts
 * only this node's own certificate. It is needed because etcd has no read-only mode: roles would
 * lock out clients without a user, and an alarm would also block this node's writes.
 */
public final class PrivatePort {

  private static final String LISTEN = "--listen-client-urls=";
  private static final String CERTIFICATE = "--cert-file=";

  /** The flags of the public client port, which {@link ReadOnlyProxy} serves instead of etcd. */
  private static final Pattern PUBLIC_PORT_FLAGS =
      Pattern.compile(
          "--(listen-client(-http)?-urls|cert-file|key-file|trusted-ca-file|client-cert-auth|client-crl-file"
              + "|client-(cert|key)-file|client-cert-allowed-hostname|max-txn-ops|max-request-bytes)=.*");

  private PrivatePort() {}

  /** Rewrites etcd's command line to use a private port, and creates that port's TLS files. */
  public static List<String> arguments(List<String> usual, PrivatePortKeys keys)
      throws IOException {
    keys.renew();
    PemFiles pem = keys.own();
    List<String> line = new ArrayList<>(usual);
    line.removeIf(argument -> PUBLIC_PORT_FLAGS.matcher(argument).matches());
    line.replaceAll(PrivatePort::withOwnSuite);
    try (ServerSocket free = new ServerSocket(0, 1, loopback())) {
      line.add(LISTEN + "https://127.0.0.1:" + free.getLocalPort());
    }
    line.add(CERTIFICATE + pem.cert());
    line.add("--key-file=" + pem.key());
    line.add("--trusted-ca-file=" + pem.caCert());
    line.add("--client-cert-auth=true");
    // The limits are raised, because a standby replays a range deletion as one operation per key.
    line.add("--max-txn-ops=100000000");
    line.add("--max-request-bytes=" + (1 << 28));
    return line;
  }

  /**
   * Adds an ECDSA suite to a cipher-suites flag that has none, because the private port has an
   * elliptic-curve key. The configured suites are kept, because they also apply to the peer port.
   * The peers must have RSA keys in this case, so the added suite does not affect them.
   */
  private static String withOwnSuite(String argument) {
    return argument.startsWith("--cipher-suites=TLS") && !argument.contains("_ECDSA_")
        ? argument + ",TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
        : argument;
  }

  /** Returns the private port's URL from etcd's arguments; empty if clients connect directly. */
  public static Optional<String> url(List<String> arguments, PrivatePortKeys keys) {
    return arguments.stream()
        .filter(argument -> argument.startsWith(LISTEN))
        .filter(argument -> arguments.contains(CERTIFICATE + keys.own().cert()))
        .map(argument -> argument.substring(LISTEN.length()))
        .findFirst();
  }

  static InetAddress loopback() throws IOException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  }
}
