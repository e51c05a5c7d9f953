package sh.crit.e2d.storage.s3.internal;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Makes HTTPS connections trust the CAs in a file. The system's CAs are trusted too, because
 * assuming an IAM role needs a request to Amazon. Thread-safe.
 */
final class PrivateCa {
  private List<X509Certificate> trusted = List.of();

  /**
   * The socket factory that trusts the CAs; null without a CA file. It is cached, because the JDK
   * reuses a connection only with the same factory.
   */
  private volatile SSLSocketFactory sockets;

  /** Reads the file's current content, because a CA may be replaced while the node runs. */
  synchronized void read(Path file) throws IOException, GeneralSecurityException {
    List<X509Certificate> now = PemFile.read(file).certificates();
    if (!now.equals(trusted)) {
      sockets = TlsClient.context(null, TlsClient.trustBesideSystem(now)).getSocketFactory();
      trusted = now;
    }
  }

  HttpURLConnection applyTo(HttpURLConnection connection) {
    SSLSocketFactory own = sockets;
    if (own != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(own);
    }
    return connection;
  }
}
