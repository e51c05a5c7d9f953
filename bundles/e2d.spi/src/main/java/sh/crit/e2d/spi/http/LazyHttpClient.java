package sh.crit.e2d.spi.http;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.SavedText;

/**
 * Creates the JDK's HTTP client on demand, because the client starts threads and many plugins are
 * never used.
 */
final class LazyHttpClient {
  private static final Duration CONNECT = Duration.ofSeconds(10);

  private final HttpClient.Builder builder;
  private byte[] trusted;
  private HttpClient client;

  LazyHttpClient(Proxies proxies, Duration timeout) {
    builder =
        HttpClient.newBuilder()
            // HTTP/1.1 gives each running request its own connection, so that cancelling one
            // affects no other.
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(proxies)
            .connectTimeout(timeout.compareTo(CONNECT) < 0 ? timeout : CONNECT);
  }

  synchronized HttpClient get() {
    if (client == null) {
      client = builder.build();
    }
    return client;
  }

  /**
   * Trusts the CAs in a file. Connections are kept as long as the file's content stays the same.
   */
  synchronized void trust(Path file) throws E2dException {
    // Use FileInputStream, because an NIO channel would fail on an interrupted thread.
    try (InputStream in = new FileInputStream(file.toFile())) {
      byte[] content = SavedText.withoutMark(in.readAllBytes());
      if (!Arrays.equals(content, trusted)) {
        builder.sslContext(trusting(content));
        trusted = content;
        client = null;
      }
    } catch (IOException e) {
      throw unusable(file, "is missing or not readable for this user", e);
    } catch (GeneralSecurityException e) {
      throw unusable(file, "has no certificate in PEM format", e);
    }
  }

  private static SSLContext trusting(byte[] pem) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (Certificate each :
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem))) {
      store.setCertificateEntry("ca-" + store.size(), each);
    }
    if (store.size() == 0) {
      throw new CertificateException("empty");
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static E2dException unusable(Path file, String why, Exception cause) {
    String message = "the CA file " + file + " " + why;
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION, "http.trust", file.toString(), message, cause);
  }
}
