package sh.crit.e2d.crypto.internal.pki;

import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.transport.tls.CertificateNames;

/**
 * Builds and reads the subjects of certificates.
 *
 * <p>A client's name has up to 64 characters: letters, digits and {@code _ . : @ + -}.
 */
final class Subjects {
  private static final int MAX_NAME_LENGTH = 64;

  private Subjects() {}

  static X500Name of(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  /** Builds a client's subject. The name is never parsed, so it cannot inject attributes. */
  static X500Name ofClient(String name) {
    return new X500NameBuilder()
        .addRDN(BCStyle.O, "e2d")
        .addRDN(BCStyle.CN, new DERUTF8String(name))
        .build();
  }

  /**
   * Returns the subject's common name in printable form; empty if there is none. If there are
   * several, returns the last, as etcd does.
   */
  static String commonName(X509Certificate certificate) {
    return printable(CertificateNames.commonName(certificate));
  }

  static String printable(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).replaceAll("\\p{C}", "?");
  }

  /** Whether a certificate is neither a CA's nor one that e2d has issued to a node. */
  static boolean isClient(X509Certificate certificate) {
    return certificate.getBasicConstraints() < 0
        && Stream.of("server", "peer")
            .map(NodeCertificates::subject)
            .noneMatch(certificate.getSubjectX500Principal()::equals);
  }
}
