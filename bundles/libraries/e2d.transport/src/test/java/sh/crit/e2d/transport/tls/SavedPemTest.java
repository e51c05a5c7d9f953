package sh.crit.e2d.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.testkit.net.TestPki;

/** PEM files as people save, paste and join them. */
class SavedPemTest {
  @TempDir Path directory;
  private TestPki pki;
  private String cert;
  private String key;
  private String ca;

  @BeforeEach
  void issue() throws Exception {
    pki = new TestPki(directory.resolve("pki"));
    pki.issue("a", TestPki.Form.SEC1_EC);
    cert = Files.readString(pki.cert("a"));
    key = Files.readString(pki.key("a"));
    ca = Files.readString(pki.caCert);
  }

  /** Each is read here, and not by a Go program. */
  private Map<String, byte[]> spoilt(String pem) {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("a byte order mark", "\ufeff" + pem);
    texts.put("one line", pem.replace("\n", ""));
    texts.put("one line with spaces", pem.replace("\n", " "));
    texts.put("line ends as in JSON", pem.replace("\n", "\\n"));
    texts.put("quotes", "\"" + pem + "\"");
    texts.put("indented", pem.replaceAll("(?m)^", "  "));
    texts.put("dashes of a word processor", pem.replace("-----", "\u2014\u2014-"));
    texts.put("a lost dash", pem.replace("-----BEGIN", "----BEGIN"));
    Map<String, byte[]> files = new LinkedHashMap<>();
    texts.forEach((name, text) -> files.put(name, text.getBytes(StandardCharsets.UTF_8)));
    files.put("UTF-16", ("\ufeff" + pem).getBytes(StandardCharsets.UTF_16LE));
    return files;
  }

  @Test
  void readsWhatPeopleMakeOfAFile() throws Exception {
    X509Certificate right = PemFile.read(pki.cert("a")).certificates().get(0);
    Map<String, byte[]> files = spoilt(cert + key);
    files.put("Latin-1 around it", ("Zoë\n" + cert + key).getBytes(StandardCharsets.ISO_8859_1));
    for (Map.Entry<String, byte[]> each : files.entrySet()) {
      PemFile read = PemFile.read(Files.write(directory.resolve("x.pem"), each.getValue()));
      assertEquals(right, read.certificates().get(0), each.getKey());
      assertTrue(PrivateKeys.match(read.privateKey(), right.getPublicKey()), each.getKey());
    }
  }

  @Test
  void readsDer() throws Exception {
    X509Certificate right = PemFile.read(pki.cert("a")).certificates().get(0);
    Path der = Files.write(directory.resolve("a.der"), right.getEncoded());
    assertEquals(List.of(right), PemFile.read(der).certificates());
    for (TestPki.Form form :
        List.of(TestPki.Form.PKCS8_EC, TestPki.Form.SEC1_EC, TestPki.Form.PKCS1_RSA)) {
      pki.issue("b", form);
      String text = Files.readString(pki.key("b")).replaceAll("-----.*-----", "");
      Files.write(der, Base64.getMimeDecoder().decode(text));
      assertTrue(
          PrivateKeys.match(
              PemFile.read(der).privateKey(),
              PemFile.read(pki.cert("b")).certificates().get(0).getPublicKey()));
    }
  }

  /** Without a line end between them, Go finds only the first, or nothing. */
  @Test
  void separatesFilesThatWereJoined() throws Exception {
    Path joined = write(ca.strip() + cert.strip() + key);
    List<String> names = new ArrayList<>();
    for (X509Certificate each : PemFile.read(joined).chain()) {
      names.add(each.getSubjectX500Principal().getName());
    }
    assertEquals(List.of("CN=a", "CN=test CA"), names);
    assertEquals(Optional.of(cert + ca), PemFile.read(joined).chainForGo());
    assertEquals(Optional.of(ca + cert), PemFile.read(joined).casForGo());
  }

  @Test
  void changesForGoOnlyWhatGoDoesNotRead() throws Exception {
    String around = "subject=a\r\n" + (cert + ca).replace("\n", "\r\n") + "the end";
    for (String fine : List.of(cert, cert + ca, cert + key, around, cert.strip())) {
      assertEquals(Optional.empty(), PemFile.read(write(fine)).chainForGo(), fine);
    }
    assertEquals(Optional.empty(), PemFile.read(write(cert + key)).keyForGo());
    assertEquals(Optional.of(cert + ca), PemFile.read(write(ca + cert)).chainForGo());
    assertEquals(
        Optional.of(ca),
        PemFile.read(write(ca + key)).casForGo(),
        "etcd takes each block of that file for a certificate");
    for (Map.Entry<String, byte[]> each : spoilt(cert).entrySet()) {
      Path file = Files.write(directory.resolve("x.pem"), each.getValue());
      assertEquals(Optional.of(cert), PemFile.read(file).chainForGo(), each.getKey());
    }
  }

  @Test
  void namesWhatItCannotRead() throws Exception {
    Path store = Files.write(directory.resolve("x.jks"), new byte[] {-2, -19, -2, -19, 0, 0});
    assertEquals(
        store
            + " is a key store (PKCS#12 or JKS); convert it, for example with: openssl pkcs12 -in"
            + " FILE -nodes -out NEWFILE",
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(store)).getMessage());
    Path encoded = write(Base64.getEncoder().encodeToString(cert.getBytes(StandardCharsets.UTF_8)));
    assertEquals(
        encoded + " contains no certificate; use a PEM file that does",
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(encoded).certificates())
            .getMessage());
    Path request = write(cert.replace("CERTIFICATE", "CERTIFICATE REQUEST"));
    assertEquals(
        request + " contains no certificate but a CERTIFICATE REQUEST; use another file",
        assertThrows(GeneralSecurityException.class, () -> PemFile.read(request).certificates())
            .getMessage());
  }

  private Path write(String text) throws Exception {
    return Files.writeString(directory.resolve("w.pem"), text);
  }
}
