package sh.crit.e2d.crypto.internal.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.testkit.net.TestPki;

class CertificateKeeperTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  @TempDir Path directory;
  private NodePki pki;

  @BeforeEach
  void createCa() throws Exception {
    pki = new NodePki(directory, NOW);
  }

  @Test
  void issuesMissingCertificatesForTheNodesAddresses() throws Exception {
    CertificateKeeper keeper =
        pki.keeper(
            pki.leaf(CertificateProfile.SERVER, "etcd-1.example.org", "10.1.2.3"),
            pki.leaf(CertificateProfile.PEER));
    List<CertificateView> state = keeper.update();
    assertEquals(
        List.of("ca", "server", "peer"), state.stream().map(CertificateView::use).toList());
    assertEquals(List.of("", "", ""), state.stream().map(CertificateView::problem).toList());
    assertEquals("2026-04-02T03:04:05Z", state.get(1).notAfter());
    assertEquals("2026-03-03T03:04:05Z", state.get(1).renewal());
    X509Certificate server = pki.certificate(CertificateProfile.SERVER);
    assertTrue(
        hosts(server)
            .containsAll(Set.of("etcd-1.example.org", "10.1.2.3", "localhost", "127.0.0.1")),
        hosts(server).toString());
    assertEquals(2, server.getExtendedKeyUsage().size());
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(pki.own.resolve("server.key"))));
    assertEquals(
        "rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(pki.own)));
    keeper.update();
    assertEquals(server, pki.certificate(CertificateProfile.SERVER));
  }

  @Test
  void renewsInTheLastThirdOfTheLifeWithTheSameKey() throws Exception {
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER));
    keeper.update();
    X509Certificate first = pki.certificate(CertificateProfile.SERVER);
    pki.pass(Duration.ofDays(59));
    keeper.update();
    assertEquals(first, pki.certificate(CertificateProfile.SERVER));
    pki.pass(Duration.ofDays(1));
    keeper.update();
    X509Certificate second = pki.certificate(CertificateProfile.SERVER);
    assertNotEquals(first, second);
    assertEquals(first.getPublicKey(), second.getPublicKey());
    assertEquals(first.getNotAfter().toInstant().plus(Duration.ofDays(60)), end(second));
  }

  @Test
  void addsANewAddressToTheCertificate() throws Exception {
    pki.keeper(pki.leaf(CertificateProfile.PEER, "10.1.2.3")).update();
    pki.keeper(pki.leaf(CertificateProfile.PEER, "10.1.2.4", "fd00::4")).update();
    Set<String> hosts = hosts(pki.certificate(CertificateProfile.PEER));
    assertTrue(hosts.containsAll(Set.of("10.1.2.4", "fd00:0:0:0:0:0:0:4")), hosts.toString());
    assertFalse(hosts.contains("10.1.2.3"), hosts.toString());
  }

  /** Certificates that {@code certs init} made for several nodes must keep the names of all. */
  @Test
  void sharedFilesKeepTheHostsOfOtherNodes() throws Exception {
    CertificatePair shared = CertificatePair.in(pki.ca, "server");
    CertificateKeeper keeper =
        pki.keeper(
            new IssuedLeaf(
                CertificateProfile.SERVER, shared, false, Set.of("10.0.0.9"), NodePki.LIFE));
    X509Certificate before = shared.read().certificate();
    keeper.update();
    assertEquals(before, shared.read().certificate());
    pki.pass(Duration.ofDays(350));
    keeper.update();
    assertNotEquals(before, shared.read().certificate());
    assertEquals(Set.of("10.0.0.9"), hosts(shared.read().certificate()));
    pki.keeper(
            new IssuedLeaf(
                CertificateProfile.SERVER, shared, false, Set.of("10.0.0.8"), NodePki.LIFE))
        .update();
    assertEquals(Set.of("10.0.0.8", "10.0.0.9"), hosts(shared.read().certificate()));
  }

  @Test
  void aNewCaReissuesCertificatesAtOnce() throws Exception {
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER));
    keeper.update();
    Path next = directory.resolve("next");
    pki.ca(next);
    String both =
        Files.readString(pki.ca.resolve("ca.crt")) + Files.readString(next.resolve("ca.crt"));
    Files.writeString(pki.ca.resolve("ca.crt"), both);
    X509Certificate first = pki.certificate(CertificateProfile.SERVER);
    keeper.update();
    assertEquals(first, pki.certificate(CertificateProfile.SERVER));
    NodePki.copy(next.resolve("ca.key"), pki.ca.resolve("ca.key"));
    // With a certificate by a CA that its etcd does not know, the node would be cut off.
    pki.trusted = false;
    CertificateView kept = NodePki.of(CertificateProfile.SERVER, keeper.update());
    assertTrue(kept.problem().startsWith("is not renewed"), kept.problem());
    assertTrue(kept.usable());
    assertEquals(first, pki.certificate(CertificateProfile.SERVER));
    pki.trusted = true;
    keeper.update();
    pki.certificate(CertificateProfile.SERVER)
        .verify(CertificatePair.in(next, "ca").read().certificate().getPublicKey());
  }

  @Test
  void neverChangesForeignCertificates() throws Exception {
    // A client certificate: the CA has signed it, but e2d has not made it for a server.
    NodePki.copy(pki.ca.resolve("client.crt"), pki.own.resolve("server.crt"));
    NodePki.copy(pki.ca.resolve("client.key"), pki.own.resolve("server.key"));
    X509Certificate foreign = pki.certificate(CertificateProfile.SERVER);
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER, "10.1.2.3"));
    assertEquals("", NodePki.of(CertificateProfile.SERVER, keeper.update()).problem());
    pki.pass(Duration.ofDays(336));
    CertificateView soon = NodePki.of(CertificateProfile.SERVER, keeper.update());
    assertEquals("expires on 2027-01-02T03:04:05Z, in 29 days; renew it", soon.problem());
    assertTrue(soon.usable());
    pki.pass(Duration.ofDays(29));
    CertificateView late = NodePki.of(CertificateProfile.SERVER, keeper.update());
    assertEquals("expired on 2027-01-02T03:04:05Z; renew it", late.problem());
    assertFalse(late.usable());
    assertEquals(foreign, pki.certificate(CertificateProfile.SERVER));
  }

  @Test
  void aSimilarNameIsForeign() throws Exception {
    String name = "e2d-server-1.example.org";
    TestPki theirs = new TestPki(directory, pki.ca.resolve("ca.crt"), pki.ca.resolve("ca.key"));
    theirs.issue(name, TestPki.Form.PKCS8_EC);
    NodePki.copy(theirs.cert(name), pki.own.resolve("server.crt"));
    NodePki.copy(theirs.key(name), pki.own.resolve("server.key"));
    X509Certificate foreign = pki.certificate(CertificateProfile.SERVER);
    pki.keeper(pki.leaf(CertificateProfile.SERVER, "10.1.2.3")).update();
    assertEquals(foreign, pki.certificate(CertificateProfile.SERVER));
  }

  /** Such a certificate was made while the clock was ahead. */
  @Test
  void reissuesOrReportsCertificatesThatAreNotValidYet() throws Exception {
    pki.pass(Duration.ofDays(300));
    pki.keeper(pki.leaf(CertificateProfile.SERVER)).update();
    X509Certificate early = pki.certificate(CertificateProfile.SERVER);
    pki.pass(Duration.ofDays(-299));
    CertificateView watched =
        NodePki.of(
            CertificateProfile.SERVER, pki.watcher(pki.leaf(CertificateProfile.SERVER)).update());
    assertEquals(
        "is valid from 2026-10-29T02:59:05Z on; wait, or correct this machine's clock",
        watched.problem());
    assertFalse(watched.usable());
    assertEquals(early, pki.certificate(CertificateProfile.SERVER));

    CertificateView issued =
        NodePki.of(
            CertificateProfile.SERVER, pki.keeper(pki.leaf(CertificateProfile.SERVER)).update());

    assertTrue(issued.usable());
    assertEquals("2026-04-03T03:04:05Z", issued.notAfter());
  }

  @Test
  void withoutTheCaKeyNothingIsRenewed() throws Exception {
    pki.keeper(pki.leaf(CertificateProfile.SERVER)).update();
    X509Certificate first = pki.certificate(CertificateProfile.SERVER);
    pki.pass(Duration.ofDays(80));
    CertificateView view =
        NodePki.of(
            CertificateProfile.SERVER, pki.watcher(pki.leaf(CertificateProfile.SERVER)).update());
    assertEquals("expires on 2026-04-02T03:04:05Z, in 10 days; renew it", view.problem());
    assertEquals("", view.renewal());
    assertEquals(first, pki.certificate(CertificateProfile.SERVER));
  }

  @Test
  void reportsAnExpiringCaEarly() throws Exception {
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER));
    pki.pass(Duration.ofDays(641));
    List<CertificateView> state = keeper.update();
    assertEquals("expires on 2028-01-02T03:04:05Z, in 89 days; renew it", state.get(0).problem());
    X509Certificate last = pki.certificate(CertificateProfile.SERVER);
    assertEquals(Instant.parse("2028-01-02T03:04:05Z"), end(last));
    pki.pass(Duration.ofDays(80));
    assertEquals("", NodePki.of(CertificateProfile.SERVER, keeper.update()).renewal());
    assertEquals(last, pki.certificate(CertificateProfile.SERVER));
  }

  @Test
  void completesItsOwnIncompletePairAndReportsOthers() throws Exception {
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER));
    keeper.update();
    Files.delete(pki.own.resolve("server.key"));
    assertEquals("", NodePki.of(CertificateProfile.SERVER, keeper.update()).problem());
    pki.certificate(CertificateProfile.SERVER);
    Files.delete(pki.own.resolve("server.crt"));
    CertificateView lonely = NodePki.of(CertificateProfile.SERVER, keeper.update());
    assertTrue(
        lonely.problem().startsWith(pki.own.resolve("server.key") + " exists without "),
        lonely.problem());
    assertFalse(lonely.usable());
  }

  @Test
  void keepsAndReportsACertificateThatCannotBeRenewed() throws Exception {
    CertificateKeeper keeper = pki.keeper(pki.leaf(CertificateProfile.SERVER));
    keeper.update();
    pki.pass(Duration.ofDays(70));
    Path certificate = pki.own.resolve("server.crt");
    Path key = pki.own.resolve("server.key");
    Path away = Files.createDirectory(directory.resolve("away"));
    // Nobody can write to a broken link, not even root.
    CertificateKeeper hindered =
        new CertificateKeeper(
            pki.ca.resolve("ca.crt"),
            Optional.of(pki.ca.resolve("ca.key")),
            List.of(
                new IssuedLeaf(
                    CertificateProfile.SERVER,
                    new CertificatePair(
                        Files.createLink(away.resolve("x".repeat(250)), certificate), key),
                    true,
                    Set.of(),
                    NodePki.LIFE)),
            ca -> true,
            pki);
    CertificateView view = NodePki.of(CertificateProfile.SERVER, hindered.update());
    assertTrue(
        view.problem()
            .startsWith("must be renewed because it expires 2026-04-02T03:04:05Z, but that failed"),
        view.problem());
    assertTrue(view.usable());
  }

  @Test
  void namesTheFileOfABrokenCa() throws Exception {
    Files.writeString(pki.ca.resolve("ca.crt"), "nothing");
    List<CertificateView> state = pki.keeper(pki.leaf(CertificateProfile.SERVER)).update();
    assertEquals(pki.ca.resolve("ca.crt").toString(), state.get(0).file());
    assertFalse(state.get(0).usable());
    assertFalse(state.get(1).usable());
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static Set<String> hosts(X509Certificate certificate) throws Exception {
    return certificate.getSubjectAlternativeNames().stream()
        .map(name -> name.get(1).toString())
        .collect(Collectors.toSet());
  }
}
