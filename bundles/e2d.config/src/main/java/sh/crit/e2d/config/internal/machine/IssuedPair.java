package sh.crit.e2d.config.internal.machine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.crypto.NodeCertificates;

/** Checks a certificate and its private key that the node may issue and renew automatically. */
final class IssuedPair {
  private IssuedPair() {}

  /**
   * Whether e2d has issued the certificate for an etcd, and therefore renews it before etcd starts.
   * One file may serve clients and peers, so either subject is accepted.
   */
  static boolean renewable(X509Certificate certificate) {
    return Stream.of("server", "peer")
        .map(NodeCertificates::subject)
        .anyMatch(certificate.getSubjectX500Principal()::equals);
  }

  /** Whether both files exist. */
  static boolean whole(Path cert, Path key) {
    return Files.exists(cert) && Files.exists(key);
  }

  /**
   * Returns why the node cannot replace a missing certificate or private key; empty if it can.
   *
   * @param certificates the certificates in the file {@code cert}; empty if that file is missing
   */
  static Optional<String> obstacle(Path cert, List<X509Certificate> certificates, Path key) {
    boolean both = Files.notExists(cert) == Files.notExists(key);
    if (both || (!certificates.isEmpty() && renewable(certificates.get(0)))) {
      return Optional.empty();
    }
    Path missing = certificates.isEmpty() ? cert : key;
    Path there = certificates.isEmpty() ? key : cert;
    return Optional.of(
        missing
            + " does not exist, and "
            + there
            + " does; restore it, or move the other file away so that both are issued again");
  }
}
