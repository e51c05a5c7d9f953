package sh.crit.e2d.core.internal.companion;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.transport.tls.PemFile;

/** Reports when the companion's client certificate expires. e2d does not renew it. */
final class CompanionCertificate {

  private static final String USE = "companion";
  private static final Duration SOON = Duration.ofDays(14);

  private CompanionCertificate() {}

  static CertificateView read(Path file, Instant now) {
    try {
      X509Certificate certificate = PemFile.read(file).chain().getFirst();
      Instant end = certificate.getNotAfter().toInstant();
      String problem =
          now.plus(SOON).isBefore(end)
              ? ""
              : (now.isAfter(end) ? "has expired at " : "expires at ") + end + "; renew it";
      String subject = certificate.getSubjectX500Principal().getName();
      return new CertificateView(
          USE, file.toString(), subject, end.toString(), "", problem, now.isBefore(end));
    } catch (IOException | GeneralSecurityException e) {
      // The etcd client reads the same file, and reports why it is unusable.
      return new CertificateView(USE, file.toString(), "", "", "", "", true);
    }
  }
}
