package sh.crit.e2d.crypto.internal.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates of clients that a node keeps renewed. */
class KeptClientTest {
  @TempDir Path directory;
  private NodePki pki;
  private CertificatePair pair;
  private CertificateKeeper keeper;

  @BeforeEach
  void configure() throws Exception {
    pki = new NodePki(directory, Instant.parse("2026-01-01T00:00:00Z"));
    pair = CertificatePair.in(directory.resolve("clients"), "api");
    keeper =
        pki.keeper(
            new KeptClient(
                "api", pair.certificate(), pki.ca.resolve("ca.crt"), Duration.ofHours(3)));
    assertEquals("", problem());
  }

  private String problem() {
    return keeper.update().get(1).problem();
  }

  @Test
  void renewsAShortLifeWithoutAWarning() throws Exception {
    X509Certificate first = pair.read().certificate();
    pki.pass(Duration.ofMinutes(119));
    assertEquals("", problem());
    assertEquals(first, pair.readCertificate());

    pki.pass(Duration.ofMinutes(1));
    assertEquals("", problem());
    X509Certificate second = pair.readCertificate();
    assertEquals(Instant.parse("2026-01-01T05:00:00Z"), second.getNotAfter().toInstant());
    assertEquals(first.getPublicKey(), second.getPublicKey());
    assertEquals("CN=api,O=e2d", second.getSubjectX500Principal().getName());
  }

  @Test
  void makesALostCertificateForTheSameKey() throws Exception {
    PublicKey key = pair.readCertificate().getPublicKey();
    Files.delete(pair.certificate());

    assertEquals("", problem());
    assertEquals(key, pair.read().certificate().getPublicKey());
  }

  @Test
  void tellsAtOnceWhatWillKeepItFromRenewing() throws Exception {
    assertEquals("", problem());
    Files.createLink(directory.resolve("link"), pair.certificate());

    assertTrue(problem().contains("hard links"), problem());
  }

  @Test
  void tellsOfAWrongOrLostKey() throws Exception {
    NodePki.copy(pki.ca.resolve("client.key"), pair.key());
    assertTrue(problem().contains("is not the key of"), problem());
    Files.delete(pair.key());
    assertTrue(problem().contains("lacks its key"), problem());
  }

  @Test
  void followsANewCaOnceEtcdTrustsIt() throws Exception {
    X509Certificate first = pair.readCertificate();
    Files.move(pki.ca, directory.resolve("former"));
    pki.ca(pki.ca);
    pki.trusted = false;
    assertTrue(problem().startsWith("is not renewed"));
    assertEquals(first, pair.readCertificate());

    pki.trusted = true;
    assertEquals("", problem());
    pair.read()
        .certificate()
        .verify(TrustedCas.read(pki.ca.resolve("ca.crt")).last().getPublicKey());
  }

  @Test
  void signsNoSubjectOfAStrangerOrANode() throws Exception {
    pki.ca(directory.resolve("other"));
    NodePki.copy(directory.resolve("other/client.crt"), pair.certificate());
    assertTrue(problem().contains("is not from a CA"), problem());

    NodePki.copy(pki.ca.resolve("peer.crt"), pair.certificate());
    assertTrue(problem().contains("belongs to a node"), problem());
  }
}
