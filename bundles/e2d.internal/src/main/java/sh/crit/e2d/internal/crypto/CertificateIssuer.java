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
   * Returns why a text is not a valid client name, as a phrase that follows the name; empty if it
   * is valid.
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
   * @param name its common name, which etcd takes as the user
   * @param directory gets {@code NAME.crt} and {@code NAME.key}, which must not exist; if empty,
   *     nothing is written
   */
  Signed issue(Terms terms, String name, CertificateFiles.KeyType keys, Optional<Path> directory)
      throws E2dException;

  /**
   * Replaces the certificate in each file atomically, by one with the same key, subject, names and
   * usages. Nothing is written before all files were checked.
   */
  List<Signed> renew(Terms terms, List<Path> files) throws E2dException;

  /** Renews the certificate in the content of a file, and writes nothing. */
  Signed renew(Terms terms, byte[] content) throws E2dException;

  /**
   * The signing CA and the validity period.
   *
   * @param life empty for one year, or for the previous validity period of a renewed certificate
   * @param adopt whether certificates of a CA that is not in {@code caCert} are renewed too
   */
  record Terms(Path caCert, Path caKey, Optional<Duration> life, boolean adopt) {}

  /**
   * A new certificate.
   *
   * @param name its common name
   * @param files the files that were written, beginning with the certificate
   * @param text the certificate in PEM, with everything else that the renewed content contained
   * @param key a new private key in PEM; empty after a renewal
   * @param forClient false for the certificate of a node
   * @param shortened whether it expires early, together with its CA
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
