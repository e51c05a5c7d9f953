package sh.crit.e2d.etcd.internal.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * The configured PEM files of a client: CA, certificate and key.
 *
 * <p>A renewed certificate is used from the next connection on, as in etcd itself; a changed CA is
 * used only when a new gRPC channel is created.
 *
 * @param caCert the CA of the server's certificate; empty for those that Java trusts
 * @param cert the client's certificate, empty for none
 * @param key its private key, empty exactly when {@code cert} is
 */
public record PemFiles(String caCert, String cert, String key) {
  /** No certificate, and the CAs that Java trusts. */
  public static final PemFiles NONE = new PemFiles("", "", "");

  private static final String OPERATION = "etcd.tls";

  /**
   * Returns the trusted CAs, or null to use Java's default CAs.
   *
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE, naming the file
   */
  public TrustManagerFactory trust() throws E2dException {
    if (caCert.isEmpty()) {
      return null;
    }
    try {
      return TlsClient.trust(Path.of(caCert));
    } catch (GeneralSecurityException | IOException e) {
      throw bad(caCert, e);
    }
  }

  /**
   * Returns the client's certificate and key, null for none.
   *
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE, naming the file
   */
  public KeyManager identity() throws E2dException {
    if (cert.isEmpty()) {
      return null;
    }
    try {
      return new ReloadingKeyManager(Path.of(cert), Path.of(key));
    } catch (GeneralSecurityException | IOException e) {
      throw bad(cert, e);
    }
  }

  /**
   * Creates the TLS context for connections that do not use gRPC.
   *
   * @throws E2dException as {@link #trust} and {@link #identity}
   * @throws GeneralSecurityException if Java cannot use the certificates or the key
   */
  public SSLContext context() throws E2dException, GeneralSecurityException {
    return TlsClient.context(identity(), trust());
  }

  /**
   * Checks that the CA has issued the certificate.
   *
   * @throws E2dException BAD_CONFIGURATION or STORAGE_UNUSABLE, naming the file
   */
  public void mustBeTrusted() throws E2dException {
    if (caCert.isEmpty() || cert.isEmpty()) {
      return;
    }
    X509TrustManager manager = (X509TrustManager) trust().getTrustManagers()[0];
    try {
      X509Certificate[] chain = PemFile.read(Path.of(cert)).chain().toArray(X509Certificate[]::new);
      if (isForServersOnly()) {
        // "UNKNOWN" is Java's authentication type for TLS 1.3.
        manager.checkServerTrusted(chain, "UNKNOWN");
      } else {
        manager.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      }
    } catch (CertificateException e) {
      throw new E2dException(
          ErrorCode.BAD_CONFIGURATION,
          OPERATION,
          cert,
          cert + " is not trusted by " + caCert + ": " + e.getMessage(),
          e);
    } catch (GeneralSecurityException | IOException e) {
      throw bad(cert, e);
    }
  }

  /** Whether the configured certificate is valid only for servers; false if there is none. */
  public boolean isForServersOnly() {
    return !cert.isEmpty() && TlsClient.isForServersOnly(Path.of(cert));
  }

  private static E2dException bad(String file, Exception cause) {
    return new E2dException(
        cause instanceof IOException ? ErrorCode.STORAGE_UNUSABLE : ErrorCode.BAD_CONFIGURATION,
        OPERATION,
        file,
        "file " + cause.getMessage(),
        cause);
  }
}
