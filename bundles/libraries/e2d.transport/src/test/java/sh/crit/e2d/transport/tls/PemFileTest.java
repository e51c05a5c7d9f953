package sh.crit.e2d.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.testkit.net.TestPki;

class PemFileTest {
  @TempDir Path directory;
  private TestPki pki;

  @BeforeEach
  void makeCa() throws Exception {
    pki = new TestPki(directory.resolve("pki"));
  }

  @ParameterizedTest
  @EnumSource
  void readsKeysOfEachForm(TestPki.Form form) throws Exception {
    pki.issue("a", form);

    assertBelongTogether(pki.key("a"), pki.cert("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {256, 384, 521})
  void readsKeysThatDoNotNameTheirCurve(int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    byte[] sec1 =
        PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded())
            .parsePrivateKey()
            .toASN1Primitive()
            .getEncoded();

    PrivateKey read = PemFile.read(write(block("EC PRIVATE KEY", sec1))).privateKey();

    assertTrue(PrivateKeys.match(read, pair.getPublic()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PRIVATE KEY", "ED25519 PRIVATE KEY"})
  void readsEd25519(String label) throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Path file = write(block(label, pair.getPrivate().getEncoded()));

    assertTrue(PrivateKeys.match(PemFile.read(file).privateKey(), pair.getPublic()));
  }

  @Test
  void skipsTextAroundTheBlocks() throws Exception {
    pki.issue("a", TestPki.Form.SEC1_EC);
    String cert = Files.readString(pki.cert("a"));
    String key = Files.readString(pki.key("a"));

    for (String text :
        List.of(
            "\ufeff" + cert + "\ufeff" + key,
            (cert + key).replace("\n", "\r\n"),
            "subject=a\n" + cert + "Bag Attributes\n    localKeyID: 01\n" + key + "the end",
            "0 is how this text begins\n" + key + cert.stripTrailing(),
            block("EC PARAMETERS", new byte[] {6, 1, 1}) + key + cert,
            (key + cert).replace("KEY-----\nM", "KEY-----\nComment: made by hand\n\nM"))) {
      Path file = write(text);
      assertBelongTogether(file, file);
    }
  }

  @Test
  void readsChainsInOrder() throws Exception {
    pki.issue("a", TestPki.Form.PKCS8_EC);
    Path file = write(Files.readString(pki.cert("a")) + "\n" + Files.readString(pki.caCert));

    assertEquals(
        List.of("CN=a", "CN=test CA"),
        PemFile.read(file).certificates().stream()
            .map(each -> each.getSubjectX500Principal().getName())
            .toList());
  }

  @Test
  void matchesKeysAndCertificates() throws Exception {
    for (TestPki.Form form : TestPki.Form.values()) {
      pki.issue(form.name(), form);
    }
    for (TestPki.Form form : TestPki.Form.values()) {
      X509Certificate certificate = PemFile.read(pki.cert(form.name())).certificates().get(0);
      for (TestPki.Form other : TestPki.Form.values()) {
        PrivateKey key = PemFile.read(pki.key(other.name())).privateKey();
        assertEquals(form == other, PrivateKeys.match(key, certificate.getPublicKey()));
      }
    }
  }

  @Test
  void returnsTheRequestedNumberOfKeys() throws Exception {
    pki.issue("a", TestPki.Form.PKCS1_RSA);
    pki.issue("b", TestPki.Form.SEC1_EC);
    String encrypted = block("ENCRYPTED PRIVATE KEY", new byte[9]);
    Path file = write(Files.readString(pki.key("a")) + Files.readString(pki.key("b")) + encrypted);

    assertEquals(1, PemFile.read(file).pkcs8Keys(1).size());
    assertEquals(2, PemFile.read(file).pkcs8Keys(2).size());
    assertThrows(GeneralSecurityException.class, () -> PemFile.read(file).pkcs8Keys(3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | contains no private key; use a PEM file that does",
        "-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE----- | contains a certificate but no"
            + " private key; use the key file",
        "-----BEGIN PRIVATE KEY-----A-----END PRIVATE KEY----- | contains a damaged private key;"
            + " copy the file again",
        "-----BEGIN PRIVATE KEY-----AAAA-----END PRIVATE KEY----- | contains a damaged private key;"
            + " copy the file again",
        "-----BEGIN RSA PRIVATE KEY-----AAAA-----END RSA PRIVATE KEY----- | contains a damaged"
            + " private key; copy the file again",
        "-----BEGIN EC PRIVATE KEY-----AAAA-----END EC PRIVATE KEY----- | contains a damaged"
            + " private key; copy the file again",
        "-----BEGIN PRIVATE KEY-----AAAA | is incomplete: it ends within a PRIVATE KEY; copy it"
            + " again",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----AAAA-----END ENCRYPTED PRIVATE KEY----- | is"
            + " protected by a passphrase, which e2d cannot enter; remove the passphrase, for"
            + " example with: openssl pkey -in FILE -out NEWFILE",
        "-----BEGIN RSA PRIVATE KEY-----Proc-Type: 4,ENCRYPTED AAAA-----END RSA PRIVATE KEY----- |"
            + " is protected by a passphrase, which e2d cannot enter; remove the passphrase, for"
            + " example with: openssl pkey -in FILE -out NEWFILE",
      })
  void saysWhatIsWrongWithAKey(String content, String message) throws Exception {
    Path file = write(content);

    GeneralSecurityException error =
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(file).privateKey());

    assertEquals(file + " " + message, error.getMessage());
    assertFalse(error instanceof NoSuchAlgorithmException);
  }

  /** The caller may support more algorithms than Java does. */
  @Test
  void distinguishesAnUnknownAlgorithmFromADamagedKey() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("DSA").generateKeyPair();
    byte[] key = pair.getPrivate().getEncoded();
    Path sm2 =
        write(
            """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqBHM9VAYItBG0wawIBAQQgoXWLQcHaeEjzv5JB
            ZJdFp+Q7Rq8+ToG+ssWGWJQqXBehRANCAAStBKNM78Vlm3GCGVElNSZcH9X+w8CA
            ppBUGtjNilpoe6glbRbpup0BBmiKwhg1NQQfgvwu0S2u+b3+CPXSSa3p
            -----END PRIVATE KEY-----
            """);

    for (Path file :
        List.of(write(block("PRIVATE KEY", key)), write(block("DSA PRIVATE KEY", key)), sm2)) {
      assertThrows(NoSuchAlgorithmException.class, () -> PemFile.read(file).privateKey());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nothing | contains no certificate; use a PEM file that does",
        "-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE----- | contains a damaged certificate;"
            + " copy the file again",
        "-----BEGIN CERTIFICATE-----A-----END CERTIFICATE----- | contains a damaged certificate;"
            + " copy the file again",
        "-----BEGIN CERTIFICATE-----AAAA | is incomplete: it ends within a CERTIFICATE; copy it"
            + " again",
      })
  void saysWhatIsWrongWithACertificate(String content, String message) throws Exception {
    Path file = write(content);

    GeneralSecurityException error =
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(file).certificates());

    assertEquals(file + " " + message, error.getMessage());
  }

  @Test
  void explainsWhyAFileCannotBeRead() throws Exception {
    Path missing = directory.resolve("missing.pem");
    IOException error = assertThrows(IOException.class, () -> PemFile.read(missing));
    assertEquals(missing + " does not exist", error.getMessage());

    error = assertThrows(IOException.class, () -> PemFile.read(directory));
    assertEquals(directory + " cannot be read: Is a directory", error.getMessage());

    Path large = Files.write(directory.resolve("large.pem"), new byte[5 << 20]);
    GeneralSecurityException refusal =
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(large));
    assertEquals(
        large + " is too large for certificates and keys; use a PEM file", refusal.getMessage());
  }

  private static void assertBelongTogether(Path key, Path certificate) throws Exception {
    assertTrue(
        PrivateKeys.match(
            PemFile.read(key).privateKey(),
            PemFile.read(certificate).certificates().get(0).getPublicKey()),
        () -> key + " and " + certificate);
  }

  private static String block(String label, byte[] der) {
    String base64 =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }

  private Path write(String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "test", ".pem"), text);
  }
}
