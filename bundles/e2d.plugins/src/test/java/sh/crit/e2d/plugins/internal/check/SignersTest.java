package sh.crit.e2d.plugins.internal.check;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.plugins.internal.Jar;

/** Signatures, made with the JDK's own signer. */
class SignersTest {
  private final TestSigner ca = TestSigner.ca("CN=authority");
  private final TestSigner author = ca.issue("CN=author", 30);
  private final TestSigner stranger = TestSigner.ca("CN=stranger").issue("CN=other", 30);
  @TempDir Path dir;

  private Path unsigned() throws IOException {
    return Jar.bundle("a.b", "1.0.0").text("x/y", "content").write(dir.resolve("unsigned.jar"));
  }

  private Optional<String> objection(Path jar, TestSigner... trusted) throws IOException {
    Path pem = dir.resolve("signers.pem");
    StringBuilder text = new StringBuilder("# whom we trust\n");
    for (TestSigner signer : trusted) {
      text.append(signer.pem());
    }
    Files.writeString(pem, text);
    return objection(jar, pem);
  }

  private Optional<String> objection(Path jar, Path pem) {
    PluginPlatform here = new PluginPlatform(Map.of(), List.of(), 17);
    CheckResult result =
        new JarCheck(dir.resolve("copies"), here)
            .check(jar, Optional.of(Signers.of(pem, Clock.systemUTC())));
    return result instanceof CheckResult.Refused refused
        ? Optional.of(refused.reason())
        : Optional.empty();
  }

  private static void contains(Optional<String> text, String what) {
    assertTrue(text.orElse("accepted").contains(what), text.toString());
  }

  @Test
  void acceptsATrustedCertificateOrItsIssuer() throws Exception {
    Path jar = author.sign(unsigned(), dir.resolve("signed.jar"));

    contains(objection(jar, author), "accepted");
    contains(objection(jar, ca), "accepted");
    contains(objection(jar, stranger, ca), "accepted");
  }

  @Test
  void refusesOtherSignaturesAndUnsignedJars() throws Exception {
    contains(
        objection(stranger.sign(unsigned(), dir.resolve("s.jar")), ca),
        "signed by CN=other, which plugins.signers does not accept");
    contains(objection(unsigned(), ca), "is not signed, and plugins.signers is set");
  }

  /** A trusted signer is no certificate authority. */
  @Test
  void trustedSignerMayNotIssueCertificates() throws Exception {
    TestSigner friend = author.issue("CN=friend", 30);

    contains(
        objection(friend.sign(unsigned(), dir.resolve("f.jar")), author), "signed by CN=friend");
  }

  @Test
  void detectsALaterAddition() throws Exception {
    Path jar = author.sign(unsigned(), dir.resolve("signed.jar"));
    change(jar, "x/added", "more");
    contains(objection(jar, ca), "is signed, but x/added in it is not");
  }

  @Test
  void detectsALaterChange() throws Exception {
    Path jar = author.sign(unsigned(), dir.resolve("signed.jar"));
    change(jar, "x/y", "other");
    contains(objection(jar, ca), "is damaged: ");
  }

  @Test
  void detectsALaterChangeOfTheManifest() throws Exception {
    Path jar = author.sign(unsigned(), dir.resolve("signed.jar"));
    try (FileSystem zip = FileSystems.newFileSystem(URI.create("jar:" + jar.toUri()), Map.of())) {
      Path manifest = zip.getPath("META-INF/MANIFEST.MF");
      Files.writeString(
          manifest,
          Files.readString(manifest)
              .replace("Bundle-SymbolicName: a.b", "Bundle-SymbolicName: a.c"));
    }
    contains(objection(jar, ca), "is damaged: ");
  }

  private static void change(Path jar, String entry, String content) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(URI.create("jar:" + jar.toUri()), Map.of())) {
      Files.writeString(zip.getPath(entry), content);
    }
  }

  @Test
  void refusesAnExpiredCertificateWithItsDate() throws Exception {
    TestSigner late = ca.issue("CN=late", -1);

    Optional<String> objection = objection(late.sign(unsigned(), dir.resolve("l.jar")), ca);

    contains(objection, "signed by CN=late");
    contains(objection, "has expired on " + late.until());
    contains(objection, "no timestamp");
    contains(objection(late.sign(unsigned(), dir.resolve("l.jar")), late), "has expired on ");
  }

  @Test
  void unusableFileOfSignersRefusesAllPlugins() throws Exception {
    Path jar = author.sign(unsigned(), dir.resolve("signed.jar"));

    contains(objection(jar), "signers.pem contains no certificate");
    contains(objection(jar, dir.resolve("nowhere.pem")), "plugins.signers: ");
    Files.writeString(
        dir.resolve("x.pem"), "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    contains(objection(jar, dir.resolve("x.pem")), "contains a damaged certificate");
  }
}
