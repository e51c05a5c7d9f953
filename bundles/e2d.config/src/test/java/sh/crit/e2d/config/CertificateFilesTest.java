package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.config.Issuing.NOW;
import static sh.crit.e2d.config.Issuing.certificate;
import static sh.crit.e2d.config.Issuing.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.config.internal.machine.CertificateCheck;
import sh.crit.e2d.config.internal.model.Problems;

/** Certificates and keys of each type and format that do or do not belong together. */
@Tag("long")
class CertificateFilesTest {
  private static final String IN = "standard input:";

  @TempDir Path directory;
  private Problems problems = new Problems();
  private KeyPair caKeys;
  private Path caCert;

  @BeforeEach
  void setUp() throws Exception {
    caKeys = keys("EC", 256);
    caCert = write("ca.crt", certificate("ca", caKeys, "ca", caKeys));
  }

  private Path write(String name, Object... parts) throws IOException {
    return Issuing.write(directory.resolve(name), parts);
  }

  /** Writes RSA and EC keys in their older formats by default. */
  private Path key(String name, KeyPair keys, boolean pkcs8) throws IOException {
    Path file =
        pkcs8
            ? write(name, new JcaPKCS8Generator(keys.getPrivate(), null))
            : write(name, keys.getPrivate());
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
  }

  private List<String> check(String yaml) {
    check(yaml, false);
    return Loading.lines(problems.errors());
  }

  private void check(String yaml, boolean etcdRuns) {
    problems = new Problems();
    new CertificateCheck(Loading.loaded(yaml, Map.of()), NOW, etcdRuns, problems).check();
  }

  private String server(Path cert, Path key) {
    return "caCert: %s\nserverCert: %s\nserverKey: %s\n".formatted(caCert, cert, key);
  }

  @ParameterizedTest
  @CsvSource({
    "RSA,2048,false",
    "RSA,2048,true",
    "EC,256,false",
    "EC,256,true",
    "EC,384,false",
    "EC,521,true",
    "Ed25519,0,true"
  })
  void everyTypeAndForm(String type, int size, boolean pkcs8) throws Exception {
    KeyPair right = keys(type, size);
    KeyPair wrong = keys(type, size);
    Path cert = write("s.crt", certificate("s", right, "ca", caKeys));
    assertEquals(List.of(), check(server(cert, key("s.key", right, pkcs8))));
    Path other = key("other.key", wrong, pkcs8);
    assertEquals(
        List.of(
            IN
                + "2: serverCert: "
                + cert
                + " is not the certificate of serverKey "
                + other
                + "; use a certificate and a key that belong together"),
        check(server(cert, other)));
    assertEquals(List.of(), problems.warnings());
  }

  @ParameterizedTest
  @CsvSource({
    "EC,256,RSA,2048,false",
    "EC,256,RSA,2048,true",
    "RSA,2048,EC,256,false",
    "RSA,2048,EC,256,true",
    "EC,256,EC,521,false",
    "EC,384,EC,256,true",
    "EC,256,Ed25519,0,true"
  })
  void aKeyOfAnotherType(String type, int size, String other, int otherSize, boolean pkcs8)
      throws Exception {
    Path cert = write("p.crt", certificate("p", keys(type, size), "ca", caKeys));
    Path key = key("p.key", keys(other, otherSize), pkcs8);
    assertEquals(
        List.of(
            IN
                + "2: peerCert: "
                + cert
                + " is not the certificate of peerKey "
                + key
                + "; use a certificate and a key that belong together"),
        check("caCert: %s\npeerCert: %s\npeerKey: %s\n".formatted(caCert, cert, key)));
  }

  @Test
  void checksTheAuthoritysKey() throws Exception {
    Path right = key("ca.key", caKeys, false);
    assertEquals(List.of(), check("caCert: %s\ncaKey: %s\n".formatted(caCert, right)));
    KeyPair next = keys("RSA", 2048);
    Path both =
        write(
            "both.crt",
            certificate("ca", caKeys, "ca", caKeys),
            certificate("next", next, "next", next));
    Path nextKey = key("next.key", next, true);
    assertEquals(List.of(), check("caCert: %s\ncaKey: %s\n".formatted(both, nextKey)));
    assertEquals(
        List.of(
            IN
                + "1: caCert: "
                + caCert
                + " is not the certificate of caKey "
                + nextKey
                + "; use a certificate and a key that belong together"),
        check("caCert: %s\ncaKey: %s\n".formatted(caCert, nextKey)));
  }

  /** Otherwise the node would start, and each of its backups would fail. */
  @ParameterizedTest
  @CsvSource({"EC,256,false", "EC,256,true", "Ed25519,0,true", "RSA,2048,false", "RSA,2048,true"})
  void aKeyThatTheGoProgramsBackupsDoNotKnow(String type, int size, boolean pkcs8)
      throws Exception {
    KeyPair ca = keys(type, size);
    Path cert = write("own.crt", certificate("ca", ca, "ca", ca));
    Path key = key("own.key", ca, pkcs8);
    String files = "caCert: %s\ncaKey: %s\n".formatted(cert, key);
    String backups = "snapshot: {file: 's3://b/c', encryption: true";

    assertEquals(List.of(), check(files + backups + "}\n"));
    List<String> found = check(files + backups + ", format: e2d}\n");

    assertEquals(type.equals("RSA") ? 0 : 1, found.size(), found::toString);
    assertTrue(
        found.stream().allMatch(line -> line.startsWith(IN + "3: snapshot.format: e2d is")),
        found::toString);
  }

  @Test
  void refusesACertificateOfAnotherCa() throws Exception {
    KeyPair impostor = keys("EC", 256);
    KeyPair leaf = keys("EC", 256);
    Path key = key("s.key", leaf, true);
    // Both CAs have the same name, so only the signature differs.
    Path cert = write("s.crt", certificate("s", leaf, "ca", impostor));
    assertEquals(
        List.of(
            IN
                + "2: serverCert: "
                + cert
                + " is not signed by caCert "
                + caCert
                + ", so other nodes would not trust it; use a certificate from that CA, or"
                + " configure the CA that signed this one; if there is an intermediate"
                + " certificate, append it to the file"),
        check(server(cert, key)));
  }

  @Test
  void acceptsAnIntermediateCa() throws Exception {
    KeyPair between = keys("RSA", 2048);
    KeyPair leaf = keys("EC", 256);
    Path key = key("s.key", leaf, true);
    Path chain =
        write(
            "chain.crt",
            certificate("s", leaf, "between", between),
            certificate("between", between, "ca", caKeys));
    assertEquals(List.of(), check(server(chain, key)));
    Path alone = write("alone.crt", certificate("s", leaf, "between", between));
    assertEquals(1, check(server(alone, key)).size());
  }

  @Test
  void refusesAnExpiredCertificate() throws Exception {
    KeyPair leaf = keys("EC", 256);
    Path key = key("s.key", leaf, true);
    Instant from = Instant.parse("2029-01-01T00:00:00Z");
    Path cert = write("s.crt", certificate("s", leaf, "ca", caKeys, from));
    String expected = IN + "2: serverCert: " + cert + " expired on 2029-03-02; renew it";
    check(server(cert, key), true);
    assertEquals(List.of(expected), Loading.lines(problems.warnings()));
    assertEquals(List.of(expected), check(server(cert, key)));
    Path early = write("e.crt", certificate("s", leaf, "ca", caKeys, NOW.plus(Duration.ofDays(1))));
    Problems before = new Problems();
    new CertificateCheck(Loading.loaded(server(early, key), Map.of()), NOW, false, before).check();
    assertEquals(List.of(), before.errors());
    assertEquals(
        List.of(
            IN
                + "2: serverCert: "
                + early
                + " is valid from 2030-06-16 on; wait, or set this machine's clock"),
        Loading.lines(before.warnings()));
  }

  @Test
  void refusesACertificateWithAMissingUsage() throws Exception {
    KeyPair leaf = keys("EC", 256);
    Path key = key("s.key", leaf, true);
    assertEquals(List.of(), check(server(used(leaf, KeyPurposeId.anyExtendedKeyUsage), key)));
    Path both = used(leaf, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    assertEquals(List.of(), check(server(both, key)));
    String alone = check(server(used(leaf, KeyPurposeId.id_kp_serverAuth), key)).get(0);
    assertTrue(alone.endsWith("another certificate to call etcd; set peerCert and peerKey"), alone);
    assertLacking("server", used(leaf, KeyPurposeId.id_kp_clientAuth), key);
    assertLacking("server and client", used(leaf, KeyPurposeId.id_kp_codeSigning), key);
  }

  private Path used(KeyPair leaf, KeyPurposeId... uses) throws Exception {
    Instant from = NOW.minus(Duration.ofDays(1));
    return write("s.crt", certificate("s", leaf, "ca", caKeys, from, uses));
  }

  private void assertLacking(String usage, Path cert, Path key) {
    List<String> expected =
        List.of(
            IN
                + "2: serverCert: "
                + cert
                + " cannot be used as "
                + usage
                + ", but nodes use it as server and client; issue it with the extended key"
                + " usages serverAuth and clientAuth");
    assertEquals(expected, check(server(cert, key)));
    check(server(cert, key), true);
    assertEquals(List.of(), problems.errors());
    assertEquals(expected, Loading.lines(problems.warnings()));
  }

  @Test
  void refusesACertificateInThePlaceOfTheKey() {
    assertEquals(
        List.of(
            IN
                + "2: caKey: "
                + caCert
                + " contains a certificate but no private key; use the key file"),
        check("caCert: %s\ncaKey: %s\n".formatted(caCert, caCert)));
  }

  @Test
  void warnsAboutAKeyThatEveryUserCanRead() throws Exception {
    Path key = key("ca.key", caKeys, true);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertEquals(
        List.of(
            IN + "2: caKey: " + key + " can be read by every user of this machine; chmod 600 it"),
        check("caCert: %s\ncaKey: %s\n".formatted(caCert, key)));
  }

  /** All but the first of these are renewed before etcd starts. */
  @Test
  void acceptsPairsThatTheNodeIssues() throws Exception {
    Path caKey = key("ca.key", caKeys, true);
    String ca = "caCert: %s%ncaKey: %s%n".formatted(caCert, caKey);
    Path cert = directory.resolve("s.crt");
    Path key = directory.resolve("s.key");
    String yaml = ca + "serverCert: %s%nserverKey: %s%n".formatted(cert, key);
    KeyPair keys = keys("EC", 256);
    key("s.key", keys, true);
    assertEquals(
        List.of(
            IN
                + "3: serverCert: "
                + cert
                + " does not exist, and "
                + key
                + " does; restore it, or move the other file away so that both are issued again"),
        check(yaml));
    Files.delete(key);
    assertEquals(List.of(), check(yaml));
    assertEquals(List.of(), check(ca));
    Instant past = NOW.minus(Duration.ofDays(90));
    write("s.crt", certificate("O=e2d,CN=e2d-server", keys, "ca", caKeys, past));
    assertEquals(List.of(), check(yaml));
    key("s.key", keys, true);
    // One pair may serve both sides.
    assertEquals(List.of(), check(yaml + "peerCert: %s%npeerKey: %s%n".formatted(cert, key)));
    // Issued by e2d, but for clients, so the node does not renew it.
    Path client = write("s.crt", certificate("O=e2d,CN=e2d-client", keys, "ca", caKeys, past));
    assertEquals(
        List.of(IN + "3: serverCert: " + client + " expired on 2030-05-16; renew it"), check(yaml));
    write("s.crt", certificate("s", keys, "ca", caKeys, past));
    assertEquals(
        List.of(IN + "3: serverCert: " + cert + " expired on 2030-05-16; renew it"), check(yaml));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nothing | contains no private key; use a PEM file that does",
        "-----BEGIN PRIVATE KEY-----AAAA-----END PRIVATE KEY----- | contains a damaged private key;"
            + " copy the file again",
        "-----BEGIN PRIVATE KEY-----A-----END PRIVATE KEY----- | contains a damaged private key;"
            + " copy the file again",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----AAAA-----END ENCRYPTED PRIVATE KEY----- | is"
            + " protected by a passphrase, which e2d cannot enter; remove the passphrase, for"
            + " example with: openssl pkey -in FILE -out NEWFILE",
        "-----BEGIN EC PRIVATE KEY-----Proc-Type: 4,ENCRYPTED AAAA-----END EC PRIVATE KEY----- | is"
            + " protected by a passphrase, which e2d cannot enter; remove the passphrase, for"
            + " example with: openssl pkey -in FILE -out NEWFILE",
      })
  void noKey(String content, String message) throws Exception {
    Path key = Files.writeString(directory.resolve("ca.key"), content);
    assertEquals(
        List.of(IN + "2: caKey: " + key + " " + message),
        check("caCert: %s\ncaKey: %s\n".formatted(caCert, key)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nothing | contains no certificate; use a PEM file that does",
        "-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE----- | contains a damaged certificate;"
            + " copy the file again",
      })
  void noCertificate(String content, String message) throws Exception {
    Path file = Files.writeString(directory.resolve("x.crt"), content);
    assertEquals(
        List.of(IN + "1: caCert: " + file + " " + message), check("caCert: " + file + "\n"));
  }
}
