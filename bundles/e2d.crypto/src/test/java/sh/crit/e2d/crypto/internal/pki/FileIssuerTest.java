package sh.crit.e2d.crypto.internal.pki;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.CertificateFiles.KeyType;
import sh.crit.e2d.internal.crypto.CertificateIssuer.Terms;

/** Issuing and renewing by command. */
class FileIssuerTest {
  @TempDir Path directory;
  private NodePki pki;
  private FileIssuer issuer;
  private CertificatePair pair;
  private Path file;

  @BeforeEach
  void issue() throws Exception {
    pki = new NodePki(directory, Instant.parse("2026-01-01T00:00:00Z"));
    issuer = new FileIssuer(pki);
    file = pki.client("a+b", 40).files().get(0);
    pair = CertificatePair.in(file.getParent(), "a+b");
    pki.pass(Duration.ofDays(50));
  }

  private Terms terms(boolean adopt) {
    return new Terms(pki.ca.resolve("ca.crt"), pki.ca.resolve("ca.key"), Optional.empty(), adopt);
  }

  private void renew(Path... files) throws E2dException {
    issuer.renew(terms(false), List.of(files));
  }

  private static void assertRefused(String words, Executable work) {
    String message = assertThrows(E2dException.class, work).getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void renewalKeepsKeySubjectLifeOwnerModeAndLinks() throws Exception {
    X509Certificate old = pair.readCertificate();
    Path link = Files.createSymbolicLink(directory.resolve("link"), file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    if (Files.getAttribute(file, "unix:uid").equals(0)) {
      Files.setAttribute(file, "unix:uid", 1234);
      Files.setAttribute(file, "unix:gid", 4321);
    }
    Map<String, Object> before = Files.readAttributes(file, "unix:uid,gid,mode");
    byte[] content = Files.readAllBytes(file);

    try (InputStream reader = Files.newInputStream(link)) {
      renew(link);
      assertArrayEquals(content, reader.readAllBytes());
    }

    X509Certificate renewed = pair.read().certificate();
    assertEquals(pki.instant().plus(Duration.ofDays(40)), renewed.getNotAfter().toInstant());
    assertEquals(old.getSubjectX500Principal(), renewed.getSubjectX500Principal());
    assertEquals("a+b", Subjects.commonName(renewed));
    assertEquals(List.of("1.3.6.1.5.5.7.3.2"), renewed.getExtendedKeyUsage());
    assertEquals("[[7, 0.0.0.0]]", List.copyOf(renewed.getSubjectAlternativeNames()).toString());
    assertEquals(before, Files.readAttributes(file, "unix:uid,gid,mode"));
    assertTrue(Files.isSymbolicLink(link));
    assertEquals(2, file.getParent().toFile().list().length);
  }

  @Test
  void renewsFilesAsPeopleSaveThem() throws Exception {
    X509Certificate old = pair.readCertificate();
    String head =
        ("\uFEFFfor the shop\n"
                + Files.readString(pair.key())
                + Files.readString(terms(false).caCert()))
            .replace("\n", "\r\n");
    String all = head + Files.readString(file).strip();
    for (byte[] saved :
        List.of(
            all.getBytes(StandardCharsets.UTF_16LE),
            all.replace("\n", "\\n").getBytes(UTF_8),
            all.getBytes(UTF_8))) {
      renew(Files.write(file, saved));
      assertNotEquals(old, new CertificatePair(file, file).read().certificate());
      assertEquals(2, CertificatePair.readChain(file).size());
    }
    assertTrue(Files.readString(file).startsWith(head));

    renew(Files.write(file, old.getEncoded()));
    assertArrayEquals(pair.readCertificate().getEncoded(), Files.readAllBytes(file));
  }

  @Test
  void writesNothingIfOneFileIsRefused() throws Exception {
    X509Certificate old = pair.readCertificate();
    pki.ca(directory.resolve("other"));
    Path foreign = directory.resolve("other/client.crt");
    Path linked = Files.createLink(directory.resolve("hard"), pki.ca.resolve("client.crt"));

    assertRefused("--adopt", () -> renew(file, foreign));
    assertRefused("of a CA", () -> renew(file, terms(false).caCert()));
    assertRefused("no certificate", () -> renew(file, pair.key()));
    assertRefused("hard links", () -> renew(file, linked));
    assertEquals(old, pair.readCertificate());

    issuer.renew(terms(true), List.of(foreign));
    renew(foreign);
  }

  @Test
  void refusesBadNamesExistingFilesAndAnEndedCa() throws Exception {
    for (String name : List.of("../a", "a,O=x", "a\nb", "x".repeat(65))) {
      assertRefused("is not a name", () -> pki.client(name, 1));
    }
    assertRefused("nodes log in", () -> pki.client("e2d-server", 1));
    assertRefused(
        "exists already",
        () -> issuer.issue(terms(false), "a+b", KeyType.ECDSA, Optional.of(file.getParent())));
    assertTrue(pki.client("long", 9999).shortened());
    pki.pass(NodePki.YEAR.multipliedBy(2));
    assertRefused("is valid only", () -> renew(file));
  }
}
