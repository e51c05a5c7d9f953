package sh.crit.e2d.etcd.internal.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import sh.crit.e2d.transport.tls.CertificateNames;
import sh.crit.e2d.transport.tls.PortRules;

/**
 * Accepts TLS connections from clients in place of etcd, with the checks that etcd would make.
 *
 * <p>Clients need at least TLS 1.2. A node whose clock is behind accepts certificates that have
 * expired.
 *
 * @param pem the CA of the clients, and the server certificate and key
 * @param flags etcd's additional flags, as {@code --name=value}
 */
public record ClientTls(PemFiles pem, List<String> flags) {

  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String ANY_USAGE = "2.5.29.37.0";

  public ClientTls {
    flags = List.copyOf(flags);
  }

  /** Wraps an accepted connection in TLS, and completes the handshake. */
  public SSLSocket accept(Socket plain, SSLContext context) throws IOException {
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setNeedClientAuth(!pem.caCert().isEmpty());
    parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
    parameters.setProtocols(protocols());
    parameters.setCipherSuites(
        Stream.of(parameters.getCipherSuites()).filter(this::isAllowed).toArray(String[]::new));
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private String[] protocols() {
    if (flag("tls-min-version").contains("TLS1.3")) {
      return new String[] {"TLSv1.3"};
    }
    return flag("tls-max-version").contains("TLS1.2")
        ? new String[] {"TLSv1.2"}
        : new String[] {"TLSv1.3", "TLSv1.2"};
  }

  /**
   * Whether the cipher-suites flag allows a suite. As in etcd, the flag does not apply to TLS 1.3,
   * and ChaCha20 suites may be listed without their hash.
   */
  private boolean isAllowed(String suite) {
    List<String> listed = flag("cipher-suites");
    return listed.isEmpty()
        || !suite.contains("_WITH_")
        || listed.contains(suite)
        || listed.contains(suite.replace("POLY1305_SHA256", "POLY1305"));
  }

  /**
   * Returns a predicate on the user agent that says whether the caller is an e2d node. A node is
   * recognized by presenting a certificate that is valid for servers. Only if client certificates
   * are not required does the user agent decide, through {@code byAgent}.
   */
  public Predicate<String> nodeCheck(SSLSocket socket, Predicate<String> byAgent)
      throws IOException, GeneralSecurityException {
    if (pem.caCert().isEmpty()) {
      return byAgent;
    }
    X509Certificate client = (X509Certificate) socket.getSession().getPeerCertificates()[0];
    List<String> usages = client.getExtendedKeyUsage();
    boolean node =
        (usages == null || usages.contains(SERVER_AUTH) || usages.contains(ANY_USAGE))
            && namesAHost(client);
    return agent -> node;
  }

  /**
   * Whether a certificate contains a host name or address. Client certificates from Helm are always
   * valid for servers too, so only the missing host distinguishes them from a node's.
   */
  private static boolean namesAHost(X509Certificate client) throws GeneralSecurityException {
    var names = client.getSubjectAlternativeNames();
    return names != null && names.stream().anyMatch(name -> !name.get(1).equals("0.0.0.0"));
  }

  /** Returns the common name of an accepted client; empty if no certificate is required. */
  public String user(SSLSocket socket) throws IOException {
    return pem.caCert().isEmpty()
        ? ""
        : user((X509Certificate) socket.getSession().getPeerCertificates()[0]);
  }

  /**
   * Returns the etcd user for a verified certificate, which is its common name.
   *
   * @throws IOException if etcd's flags reject the certificate
   */
  public String user(X509Certificate client) throws IOException {
    Optional<String> objection = PortRules.ofClients(flags).objection(List.of(client));
    if (objection.isPresent()) {
      throw new SSLPeerUnverifiedException(
          client.getSubjectX500Principal() + " " + objection.get());
    }
    return CertificateNames.commonName(client);
  }

  private List<String> flag(String name) {
    String prefix = "--" + name + "=";
    return flags.stream()
        .filter(flag -> flag.startsWith(prefix))
        .flatMap(flag -> Stream.of(flag.substring(prefix.length()).split(",")))
        .filter(value -> !value.isEmpty())
        .toList();
  }
}
