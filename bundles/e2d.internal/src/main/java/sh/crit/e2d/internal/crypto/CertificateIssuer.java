package sh.crit.e2d.internal.crypto;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * Issues certificates for clients and renews certificates, with the files of a CA.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link CertificateFiles}.
 */
public interface CertificateIssuer {
  /**
   * Returns why a client name is invalid, as a phrase to append to the name; empty if it is valid.
   */
  static Optional<String> problemOfName(String name) {
    if (name.equalsIgnoreCase("e2d-server") || name.equalsIgnoreCase("e2d-peer")) {
      return Optional.of("is the name under which the nodes log in; choose another");
    }
    return name.matches("\\w[\\w.:@+-]{0,63}")
        ? Optional.empty()
        : Optional.of(
            "is not a name for a client; use up to 64 letters, digits and _ . : @ + -,"
                + " and begin with a letter or digit");
  }

  /**
   * Issues a certificate with a new key.
   *
   * @param name the certificate's common name, which etcd uses as the user name
   * @param directory where to write {@code NAME.crt} and {@code NAME.key}, which must not exist; if
   *     absent, nothing is written
   */
  Signed issue(Terms terms, String name, CertificateFiles.KeyType keys, Optional<Path> directory)
      throws E2dException;

  /**
   * Atomically replaces the certificate in each file with a new one that has the same key, subject,
   * names and usages. Nothing is written until all files have been checked.
   */
  List<Signed> renew(Terms terms, List<Path> files) throws E2dException;

  /** Renews the certificate in the given file content, without writing any file. */
  Signed renew(Terms terms, byte[] content) throws E2dException;

  /**
   * The signing CA and the validity period.
   *
   * @param life the validity period; if empty, a new certificate gets one year, and a renewed one
   *     gets its previous period
   * @param adopt whether certificates of a CA that is not in {@code caCert} are renewed too
   */
  record Terms(Path caCert, Path caKey, Optional<Duration> life, boolean adopt) {}

  /**
   * A new certificate.
   *
   * @param name the certificate's common name
   * @param files the files that were written, beginning with the certificate
   * @param text the certificate in PEM; after a renewal, with the rest of the original content
   * @param key a new private key in PEM; empty after a renewal
   * @param forClient true for a client's certificate, false for a node's
   * @param shortened whether the validity was shortened to end with that of the CA
   */
  record Signed(
      String name,
      X509Certificate certificate,
      List<Path> files,
      String text,
      String key,
      boolean forClient,
      boolean shortened) {
    /** Omits the private key. */
    @Override
    public String toString() {
      return "Signed " + name;
    }
  }
}
