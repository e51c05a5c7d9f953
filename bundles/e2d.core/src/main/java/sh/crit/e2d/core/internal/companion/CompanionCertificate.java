package sh.crit.e2d.core.internal.companion;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import sh.crit.e2d.internal.crypto.CertificateView;

/** Tells when the certificate ends with which a companion reaches etcd. Somebody else renews it. */
final class CompanionCertificate {

  private static final String USE = "companion";
  private static final Duration SOON = Duration.ofDays(14);

  private CompanionCertificate() {}

  static CertificateView read(Path file, Instant now) {
    try (InputStream in = Files.newInputStream(file)) {
      X509Certificate certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      Instant end = certificate.getNotAfter().toInstant();
      String problem =
          now.plus(SOON).isBefore(end)
              ? ""
              : (now.isAfter(end) ? "has expired at " : "expires at ") + end + "; renew it";
      String subject = certificate.getSubjectX500Principal().getName();
      return new CertificateView(
          USE, file.toString(), subject, end.toString(), "", problem, now.isBefore(end));
    } catch (IOException | CertificateException e) {
      // The client reads more forms of the file, and says so itself if it cannot.
      return new CertificateView(USE, file.toString(), "", "", "", "", true);
    }
  }
}
