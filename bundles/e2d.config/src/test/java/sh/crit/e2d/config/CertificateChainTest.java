package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.config.Issuing.NOW;
import static sh.crit.e2d.config.Issuing.certificate;
import static sh.crit.e2d.config.Issuing.keys;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.internal.machine.CertificateCheck;
import sh.crit.e2d.config.internal.model.Problems;

/** Chains that etcd refuses, a Go program, although each signature in them is right. */
class CertificateChainTest {
  @TempDir Path directory;
  private KeyPair root;
  private KeyPair between;
  private KeyPair leaf;
  private X509Certificate server;

  @BeforeEach
  void setUp() throws Exception {
    root = keys("EC", 256);
    between = keys("EC", 256);
    leaf = keys("EC", 256);
    server = certificate("s", leaf, "between", between);
  }

  private List<String> check(String more, Object... chain) throws Exception {
    Path ca = Issuing.write(directory.resolve("ca.crt"), certificate("ca", root, "ca", root));
    Path cert = Issuing.write(directory.resolve("s.crt"), chain);
    Path key = Issuing.write(directory.resolve("s.key"), leaf.getPrivate());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    String yaml = "caCert: %s\nserverCert: %s\nserverKey: %s\n".formatted(ca, cert, key) + more;
    Problems problems = new Problems();
    new CertificateCheck(Loading.loaded(yaml, Map.of()), NOW, false, problems).check();
    return Loading.lines(problems.errors()).stream()
        .map(line -> line.replace("standard input:2: serverCert: " + cert + " ", ""))
        .toList();
  }

  @Test
  void acceptsAChainInAnyOrder() throws Exception {
    X509Certificate ca = certificate("between", between, "ca", root);

    assertEquals(List.of(), check("", server, ca));
    assertEquals(List.of(), check("", ca, server));
  }

  /** etcd's members are servers and clients, and Go applies a CA's usages to all below. */
  @Test
  void refusesACaThatMayOnlySignForServers() throws Exception {
    X509Certificate ca =
        certificate(
            "between",
            between,
            "ca",
            root,
            NOW.minus(Duration.ofDays(1)),
            KeyPurposeId.id_kp_serverAuth);

    assertEquals(
        List.of(
            "is signed by CN=between, which may not sign for use as client; reissue that CA"
                + " certificate without extended key usages, or with serverAuth and clientAuth"),
        check("", server, ca));
  }

  @Test
  void refusesAnExpiredCaInBetween() throws Exception {
    X509Certificate ca =
        certificate("between", between, "ca", root, NOW.minus(Duration.ofDays(90)));

    assertEquals(
        List.of("is signed by CN=between, which expired on 2030-05-16; renew that CA certificate"),
        check("", server, ca));
  }

  @Test
  void namesTheHostThatACertificateLacks() throws Exception {
    X509Certificate ca = certificate("between", between, "ca", root);

    assertEquals(
        List.of(
            "is for 10.9.8.7, but others connect to 10.0.0.5; issue it for that too, or set host"),
        check("host: 10.0.0.5\n", server, ca));
  }
}
