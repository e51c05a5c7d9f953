package sh.crit.e2d.crypto.internal.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/** A certificate that this node creates if it is missing, and renews automatically. */
interface KeptCertificate {
  /** A certificate is renewed in the last 1/PARTS of its lifetime. */
  int PARTS = 3;

  /** The certificate's purpose, as shown in the status. */
  String use();

  CertificatePair pair();

  /** How long a new certificate is valid. */
  Duration life();

  /** Reads the certificate; empty if it has to be created. */
  Optional<X509Certificate> find() throws E2dException;

  /** Whether this node may replace a certificate that it has found. */
  boolean isOurs(X509Certificate certificate);

  /** Creates a missing certificate and its key. */
  X509Certificate make(CertificateAuthority ca, Instant now) throws E2dException;

  /** Replaces a certificate with a new one for the same key. */
  X509Certificate renew(X509Certificate old, CertificateAuthority ca, Instant now)
      throws E2dException;

  /**
   * Returns a problem that will make the certificate's use or its next renewal fail; empty if none
   * is known.
   */
  default String obstacle() {
    return "";
  }

  /** Returns when a certificate is due for renewal; empty unless the CA expires after it. */
  default Optional<Instant> renewal(X509Certificate certificate, X509Certificate ca) {
    Instant end = certificate.getNotAfter().toInstant();
    return ca.getNotAfter().toInstant().isAfter(end)
        ? Optional.of(end.minus(life().dividedBy(PARTS)))
        : Optional.empty();
  }

  /** Returns why a certificate must be replaced now; empty if it can be kept. */
  default Optional<String> reasonToReplace(
      X509Certificate certificate, CertificateAuthority ca, Instant now) {
    if (!ca.signed(certificate)) {
      return Optional.of("it was issued by another CA");
    }
    Instant begin = certificate.getNotBefore().toInstant();
    // If the CA is not valid yet either, a new certificate would not help.
    if (now.isBefore(begin) && !now.isBefore(ca.certificate().getNotBefore().toInstant())) {
      return Optional.of("it is not valid before " + begin);
    }
    if (renewal(certificate, ca.certificate()).filter(at -> !now.isBefore(at)).isPresent()) {
      return Optional.of("it expires " + certificate.getNotAfter().toInstant());
    }
    return Optional.empty();
  }
}
