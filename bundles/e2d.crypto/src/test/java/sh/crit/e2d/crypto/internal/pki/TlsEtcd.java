package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A real etcd with a certificate that only accepts clients with a certificate of the same CA. */
final class TlsEtcd implements AutoCloseable {
  private static final int MILLIS = 60_000;

  private final RealEtcd etcd;

  TlsEtcd(Path directory, Path caCert, CertificatePair pair) {
    etcd =
        new RealEtcd("etcd", directory, "https")
            .with("--cert-file=" + pair.certificate())
            .with("--key-file=" + pair.key())
            .with("--trusted-ca-file=" + caCert)
            .with("--client-cert-auth")
            .foundAlone()
            .awaitServing();
  }

  boolean isAlive() {
    return etcd.isAlive();
  }

  /** Created for each connection, because a resumed session shows no certificate. */
  private static SSLContext client(X509Certificate ca, CertificatePair.Read shown)
      throws GeneralSecurityException, IOException {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", ca);
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    own.setKeyEntry("own", shown.key(), new char[0], new X509Certificate[] {shown.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  /**
   * Connects and sends a request, because only its answer proves that etcd has accepted the
   * client's certificate.
   *
   * @return the certificate that etcd presented
   */
  X509Certificate handshake(X509Certificate ca, CertificatePair.Read shown)
      throws GeneralSecurityException, IOException {
    SSLContext client = client(ca, shown);
    try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket()) {
      int port = URI.create(etcd.clientUrl).getPort();
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MILLIS);
      socket.setSoTimeout(MILLIS);
      socket
          .getOutputStream()
          .write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      if (!answer.endsWith(" 200")) {
        throw new IOException("answered " + answer);
      }
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  @Override
  public void close() {
    etcd.close();
  }
}
