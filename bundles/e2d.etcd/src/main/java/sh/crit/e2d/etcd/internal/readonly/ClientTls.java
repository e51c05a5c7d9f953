package sh.crit.e2d.etcd.internal.readonly;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import sh.crit.e2d.etcd.internal.tls.PemFiles;

/**
 * TLS for clients, with the checks that etcd would make.
 *
 * @param pem the CA of the clients, and the certificate of the port
 * @param flags etcd's further flags, {@code --name=value}
 */
public record ClientTls(PemFiles pem, List<String> flags) {

  public ClientTls {
    flags = List.copyOf(flags);
  }

  /** Completes the handshake. */
  SSLSocket accept(Socket plain, SSLContext context) throws IOException {
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setNeedClientAuth(!pem.caCert().isEmpty());
    parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
    parameters.setProtocols(
        flag("tls-min-version").contains("TLS1.3")
            ? new String[] {"TLSv1.3"}
            : new String[] {"TLSv1.3", "TLSv1.2"});
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** The common name of a client that is let in; empty if it needs no certificate. */
  String user(SSLSocket socket) throws IOException {
    if (pem.caCert().isEmpty()) {
      return "";
    }
    X509Certificate client = (X509Certificate) socket.getSession().getPeerCertificates()[0];
    try {
      if (isRevoked(client) || !hasAllowedHost(client)) {
        throw new IOException(client.getSubjectX500Principal() + " is not let in");
      }
      String name = "";
      for (Rdn part : new LdapName(client.getSubjectX500Principal().getName()).getRdns()) {
        var common = part.toAttributes().get("CN");
        name = common != null && common.get() instanceof String text ? text : name;
      }
      return name;
    } catch (GeneralSecurityException | NamingException e) {
      throw new IOException("a client's certificate cannot be checked: " + e.getMessage(), e);
    }
  }

  private boolean isRevoked(X509Certificate client) throws IOException, GeneralSecurityException {
    for (String file : flag("client-crl-file")) {
      try (InputStream in = Files.newInputStream(Path.of(file))) {
        CRL list = CertificateFactory.getInstance("X.509").generateCRL(in);
        if (list.isRevoked(client)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasAllowedHost(X509Certificate client) throws GeneralSecurityException {
    List<String> allowed = flag("client-cert-allowed-hostname");
    var names = client.getSubjectAlternativeNames();
    return allowed.isEmpty()
        || (names != null
            && names.stream()
                .map(name -> String.valueOf(name.get(1)))
                .anyMatch(name -> allowed.stream().anyMatch(name::equalsIgnoreCase)));
  }

  private List<String> flag(String name) {
    String prefix = "--" + name + "=";
    return flags.stream()
        .filter(flag -> flag.startsWith(prefix))
        .flatMap(flag -> Stream.of(flag.substring(prefix.length()).split(",")))
        .toList();
  }
}
