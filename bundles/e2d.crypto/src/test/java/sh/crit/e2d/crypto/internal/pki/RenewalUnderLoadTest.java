package sh.crit.e2d.crypto.internal.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd reads its files at each handshake, and always finds a matching pair. */
@Tag("long")
class RenewalUnderLoadTest {
  private static final int RENEWALS = 60;

  @TempDir Path directory;
  private NodePki pki;
  private TlsEtcd etcd;

  @BeforeEach
  void start() throws Exception {
    pki = new NodePki(directory, Instant.now());
    pki.keeper(pki.leaf(CertificateProfile.SERVER)).update();
    etcd = new TlsEtcd(directory, pki.ca.resolve("ca.crt"), CertificatePair.in(pki.own, "server"));
  }

  @AfterEach
  void stop() {
    etcd.close();
  }

  @Test
  void clientsConnectWhileCertificatesAreRenewed() throws Exception {
    X509Certificate ca = CertificatePair.in(pki.ca, "ca").read().certificate();
    CertificatePair.Read client = CertificatePair.in(pki.ca, "client").read();
    assertEquals(pki.certificate(CertificateProfile.SERVER), etcd.handshake(ca, client));
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Integer> clients =
        CompletableFuture.supplyAsync(
            () -> connect(ca, client, ended), Thread.ofPlatform().daemon()::start);
    for (int i = 0; i < RENEWALS && !clients.isDone(); i++) {
      X509Certificate before = pki.certificate(CertificateProfile.SERVER);
      pki.keeper(pki.leaf(CertificateProfile.SERVER, "10.9.8." + i)).update();
      assertNotEquals(before, pki.certificate(CertificateProfile.SERVER));
      etcd.handshake(ca, client);
    }
    ended.set(true);
    assertTrue(clients.get() > 0);
    assertEquals(pki.certificate(CertificateProfile.SERVER), etcd.handshake(ca, client));
    assertTrue(etcd.isAlive());
  }

  /** Counts successful connections; ends with the first failure. */
  private int connect(X509Certificate ca, CertificatePair.Read client, AtomicBoolean ended) {
    int count = 0;
    while (!ended.get()) {
      try {
        etcd.handshake(ca, client);
        count++;
      } catch (IOException | GeneralSecurityException e) {
        throw new IllegalStateException("after " + count + " connections", e);
      }
    }
    return count;
  }

  @Test
  void refusesCertificatesOfAnotherCaAndExpiredOnes() throws Exception {
    X509Certificate ca = CertificatePair.in(pki.ca, "ca").read().certificate();
    Path foreign = directory.resolve("foreign");
    pki.ca(foreign);
    CertificatePair.Read stranger = CertificatePair.in(foreign, "client").read();
    assertThrows(IOException.class, () -> etcd.handshake(ca, stranger));

    Files.delete(pki.ca.resolve("client.crt"));
    Files.delete(pki.ca.resolve("client.key"));
    pki.pass(Duration.ofDays(-400));
    pki.ca(pki.ca);
    CertificatePair.Read late = CertificatePair.in(pki.ca, "client").read();
    assertThrows(IOException.class, () -> etcd.handshake(ca, late));
  }
}
