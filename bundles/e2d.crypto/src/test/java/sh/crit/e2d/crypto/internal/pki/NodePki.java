package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.CertificateFiles.Request;
import sh.crit.e2d.internal.crypto.CertificateIssuer;
import sh.crit.e2d.internal.crypto.CertificateView;

/** The certificates of a node in a test's directory, with a clock that the test sets. */
final class NodePki extends Clock {
  static final Duration YEAR = Duration.ofDays(365);
  static final Duration LIFE = Duration.ofDays(90);

  final Path ca;
  final Path own;
  private Instant now;

  /** Whether the node's etcd trusts the CAs. */
  boolean trusted = true;

  /** Creates it with a CA and no other certificates. */
  NodePki(Path directory, Instant now) throws E2dException, IOException {
    this.now = now;
    this.ca = directory.resolve("ca");
    this.own = directory.resolve("own");
    ca(ca);
  }

  /** Creates a CA with certificates in a directory of its own. */
  void ca(Path directory) throws E2dException {
    new CertificateInit(this)
        .init(
            new Request(directory, KeyType.ECDSA, Set.of("10.0.0.9"), YEAR.multipliedBy(2), YEAR));
  }

  CertificateIssuer.Terms terms(int days) {
    return new CertificateIssuer.Terms(
        ca.resolve("ca.crt"), ca.resolve("ca.key"), Optional.of(Duration.ofDays(days)), false);
  }

  /** Issues a certificate into a directory of its own. */
  CertificateIssuer.Signed client(String name, int days) throws E2dException, IOException {
    return new FileIssuer(this)
        .issue(
            terms(days),
            name,
            KeyType.ECDSA,
            Optional.of(Files.createTempDirectory(ca.getParent(), "client")));
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  /** Returns a certificate that only this node uses. */
  IssuedLeaf leaf(CertificateProfile leaf, String... hosts) {
    return new IssuedLeaf(leaf, CertificatePair.in(own, leaf.file()), true, Set.of(hosts), LIFE);
  }

  CertificateKeeper keeper(KeptCertificate... leaves) {
    return new CertificateKeeper(
        ca.resolve("ca.crt"),
        Optional.of(ca.resolve("ca.key")),
        List.of(leaves),
        ca -> trusted,
        this);
  }

  /** Returns a keeper that only monitors. */
  CertificateKeeper watcher(IssuedLeaf... leaves) {
    return new CertificateKeeper(
        ca.resolve("ca.crt"), Optional.empty(), List.of(leaves), ca -> trusted, this);
  }

  X509Certificate certificate(CertificateProfile leaf) throws E2dException {
    return CertificatePair.in(own, leaf.file()).read().certificate();
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.write(to, Files.readAllBytes(from));
  }

  static CertificateView of(CertificateProfile leaf, List<CertificateView> state) {
    return state.stream().filter(c -> c.use().equals(leaf.file())).findFirst().orElseThrow();
  }

  @Override
  public Instant instant() {
    return now;
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    throw new UnsupportedOperationException("instants only");
  }
}
