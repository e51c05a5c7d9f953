package sh.crit.e2d.web.internal;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PortTrust;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;

/**
 * TLS for the status page. The certificate files are read for each handshake, so renewals need no
 * restart.
 *
 * <p>TLS has a separate port, because health and metrics at {@code listen.web} use plain HTTP.
 */
final class PageTls extends HttpsConfigurator {
  /** How long a client may resume a TLS session, even if its CA has been replaced meanwhile. */
  private static final Duration SESSIONS = Duration.ofMinutes(5);

  private PageTls(SSLContext context) {
    super(context);
  }

  /**
   * @throws IOException if a file is not configured or not usable
   */
  static PageTls of(String caCert, PortRules rules, String cert, String key) throws IOException {
    if (caCert.isEmpty() || cert.isEmpty()) {
      throw new IOException("the node has no certificate; restart it to load its first one");
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {new ReloadingKeyManager(Path.of(cert), Path.of(key))},
          new TrustManager[] {new ReloadingTrust(new PortTrust(Path.of(caCert), rules))},
          null);
      context.getServerSessionContext().setSessionTimeout((int) SESSIONS.toSeconds());
      return new PageTls(context);
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Requests a client certificate without requiring one, because a client may have a token instead.
   */
  @Override
  public void configure(HttpsParameters connection) {
    SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setWantClientAuth(true);
    connection.setSSLParameters(parameters);
  }

  private record ReloadingTrust(PortTrust trust) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      Optional<String> objection = trust.objection(List.of(chain), Instant.now());
      if (objection.isPresent()) {
        throw new CertificateException("the certificate " + objection.get());
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this is a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      try {
        return PemFile.read(trust.caCert()).certificates().toArray(X509Certificate[]::new);
      } catch (IOException | GeneralSecurityException e) {
        return new X509Certificate[0];
      }
    }
  }
}
