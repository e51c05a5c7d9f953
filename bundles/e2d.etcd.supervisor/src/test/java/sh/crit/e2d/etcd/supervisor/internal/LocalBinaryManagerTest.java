package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileIdentity;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.etcd.internal.binary.VersionQuery;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.BinaryManager.Difference;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.net.TestPki;

/** Compares the running program with the configured one, and returns to the former. */
@Tag("long")
class LocalBinaryManagerTest {
  @TempDir Path dir;
  private TestNode node;

  @AfterEach
  void endProcesses() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void keepsTheRunningProgramWhenItsFileIsReplaced() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.binary = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("etcd"));
    EtcdSupervisor supervisor = node.serving();
    BinaryManager binaryManager = supervisor.binaryManager();
    assertEquals(Difference.NONE, binaryManager.difference());
    assertEquals(node.binary, binaryManager.keep());

    Path other = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("other"));
    Files.move(other, node.binary, StandardCopyOption.REPLACE_EXISTING);

    assertEquals(List.of(), binaryManager.difference().wanted());
    assertTrue(binaryManager.difference().found().get(0).endsWith("was replaced"));
    Path kept = binaryManager.keep();
    assertNotEquals(node.binary, kept);
    binaryManager.replace(kept, "the new one\ndid not come up");
    assertEquals(
        List.of(
            FileIdentity.of(node.binary),
            kept.toString(),
            FileIdentity.of(kept),
            "the new one did not come up"),
        Files.readAllLines(node.files.etcdInstead()),
        "the first release reads and writes these lines");
    supervisor.stop(TestNode.TIMEOUT);
    supervisor.start(node.launch(Mode.RESTART));
    node.awaitServing();
    assertEquals(
        List.of("etcd " + kept + " runs, not " + node.binary + ": the new one did not come up"),
        node.supervisor().binaryManager().difference().found());
    binaryManager.replace(node.binary, "");
    assertEquals(1, binaryManager.difference().found().size());
  }

  /** Members would refuse each other, and the first restarted etcd would be isolated. */
  @Test
  void refusesACaThatDidNotSignTheCertificates() throws Exception {
    TestPki pki = new TestPki(dir.resolve("pki"));
    TestPki other = new TestPki(dir.resolve("other"));
    pki.issue("peer", TestPki.Form.PKCS8_EC);
    String cert = pki.cert("peer").toString();
    String key = pki.key("peer").toString();

    new TlsFiles("peer", pki.caCert.toString(), cert, key).mustBeTrusted();

    E2dException e =
        assertThrows(
            E2dException.class,
            () -> new TlsFiles("peer", other.caCert.toString(), cert, key).mustBeTrusted());
    assertTrue(
        e.getMessage().startsWith(cert + " is not trusted by " + other.caCert), e.getMessage());
  }

  /** Otherwise a certificate of the old CA would be trusted forever after that CA left the file. */
  @Test
  void trustsAllCasThatWereInTheFileAtTheStart() throws Exception {
    node = new TestNode("a", Files.createDirectories(dir.resolve("data")));
    long self = ProcessHandle.current().pid();
    Files.createDirectories(node.files.etcdLaunch().getParent());
    binaryManager(self).started(self, binaryManager(self).selector().next(), node.settings());
    node.pki = new TestPki(dir.resolve("pki"));
    LocalBinaryManager binaryManager = binaryManager(self);
    assertTrue(
        binaryManager.trusts(certificate(node.pki.caCert)), "without certificates nobody asks");

    Path next = new TestPki(dir.resolve("next")).caCert;
    Files.writeString(node.pki.caCert, Files.readString(node.pki.caCert) + Files.readString(next));
    binaryManager.started(self, binaryManager.selector().next(), node.settings());
    assertEquals(Difference.NONE, binaryManager.difference());
    Files.copy(next, node.pki.caCert, StandardCopyOption.REPLACE_EXISTING);
    assertTrue(binaryManager.trusts(certificate(next)));
    assertEquals(
        List.of("caCert: the CAs have changed since etcd started"),
        binaryManager.difference().wanted());

    Path stranger = new TestPki(dir.resolve("stranger")).caCert;
    Files.copy(stranger, node.pki.caCert, StandardCopyOption.REPLACE_EXISTING);
    assertFalse(binaryManager.trusts(certificate(stranger)));
  }

  private LocalBinaryManager binaryManager(long running) throws Exception {
    StartSpace space = new StartSpace(node.files, node.space);
    return new LocalBinaryManager(
        node.settings(), SearchPath.parse(System.getenv("PATH")), space, () -> running);
  }

  private static X509Certificate certificate(Path file) throws Exception {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /** A crash must not change a cluster's version only because a configuration line was edited. */
  @Test
  void anotherMinorVersionIsNotStartedWithoutAnOrder() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    Path real = node.binary;
    node.serving().stop(TestNode.TIMEOUT);
    Path next = says("3.9.0", dir.resolve("next"));
    node.binary = next;
    EtcdSupervisor supervisor = node.supervisor();

    supervisor.start(node.launch(Mode.RESTART));

    node.awaitServing();
    BinaryManager binaryManager = supervisor.binaryManager();
    assertEquals("3.9.0", binaryManager.nextVersion());
    assertEquals(
        List.of("etcd.binary: " + next + " instead of " + real),
        binaryManager.difference().wanted());
    binaryManager.replace(next, "ordered");
    assertNotEquals("3.9.0", supervisor.version());
    supervisor.stop(TestNode.TIMEOUT);
    assertEquals("3.9.0", supervisor.version());
  }

  /** Writes a script around a real etcd that reports another version. */
  private Path says(String version, Path file) throws Exception {
    Path fresh = dir.resolve("fresh");
    Files.writeString(
        fresh,
        "#!/bin/sh\n[ \"$1\" != --version ] || exec echo etcd Version: "
            + version
            + "\nexec "
            + EtcdBinaries.provided().etcd()
            + " \"$@\"\n");
    Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwx------"));
    return Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Replaces the file as a package manager does before a reboot. */
  @Test
  void aReplacedFileOfAnotherMinorVersionIsNotStartedWithoutAnOrder() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.binary = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("etcd"));
    EtcdSupervisor first = node.serving();
    String before = first.version();
    first.binaryManager().preserve();
    assertTrue(Files.notExists(node.files.previousEtcd()));
    says("3.9.0", node.binary);
    first.binaryManager().preserve();
    first.stop(TestNode.TIMEOUT);
    EtcdSupervisor second = node.supervisor();

    second.start(node.launch(Mode.RESTART));

    node.awaitServing();
    assertEquals(before, second.version());
    assertEquals("3.9.0", second.binaryManager().nextVersion());
    assertEquals(List.of(), second.binaryManager().difference().wanted());
    assertEquals(node.files.previousEtcd(), second.binaryManager().keep());
  }

  @Test
  void withoutACopyOnlyACompatibleVersionIsStarted() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.binary = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("etcd"));
    EtcdSupervisor first = node.serving();
    int minor = Integer.parseInt(first.binaryManager().version(node.binary).split("\\.", -1)[1]);
    first.stop(TestNode.TIMEOUT);
    says("3.9.0", node.binary);

    for (int attempt = 0; attempt < 2; attempt++) {
      EtcdSupervisor supervisor = node.supervisor();
      E2dException refused =
          assertThrows(E2dException.class, () -> supervisor.start(node.launch(Mode.RESTART)));
      assertTrue(
          refused.getMessage().startsWith(node.binary + " is etcd 3.9.0 now"),
          refused.getMessage());
      assertTrue(refused.getMessage().endsWith(" as etcd.binary"), refused.getMessage());
    }
    says("3." + (minor + 1) + ".0", node.binary);
    node.supervisor().start(node.launch(Mode.RESTART));
    node.awaitServing();
  }

  /** For example etcd 3.7, which has no experimental flags any more. */
  @Test
  void aProgramThatRefusesTheFlagsIsNoVersionToUpgradeTo() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.flags = List.of("--max-txn-ops=200");
    Path next = dir.resolve("etcd-next");
    Files.writeString(
        next,
        "#!/bin/sh\ncase \"$*\" in *max-txn-ops*)"
            + " echo 'flag provided but not defined: -max-txn-ops' >&2;"
            + " exit 2;; esac\nexec "
            + EtcdBinaries.provided().etcd()
            + " \"$@\"\n");
    Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwx------"));
    BinaryManager binaryManager = node.supervisor().binaryManager();

    binaryManager.version(EtcdBinaries.provided().etcd());
    E2dException e = assertThrows(E2dException.class, () -> binaryManager.version(next));

    assertTrue(e.getMessage().contains("flag provided but not defined"), e.getMessage());
  }

  /** Reports etcd's own message while the previous etcd still serves. */
  @Test
  void flagsThatEtcdRefusesAreReportedBeforeTheStart() throws Exception {
    VersionQuery.mustTake(
        EtcdBinaries.provided().etcd(), List.of("--quota-backend-bytes=7", "--max-txn-ops=9"));
    for (String wrong :
        List.of(
            "--qouta-backend-bytes=7", "--quota-backend-bytes=many", "--heartbeat-interval=5000")) {
      E2dException refused =
          assertThrows(
              E2dException.class,
              () -> VersionQuery.mustTake(EtcdBinaries.provided().etcd(), List.of(wrong)));
      String flag = wrong.substring(1, wrong.indexOf('='));
      assertTrue(refused.getMessage().contains(flag), refused.getMessage());
    }
    String retention = "--auto-compaction-retention=5 min";
    E2dException refused =
        assertThrows(
            E2dException.class,
            () -> VersionQuery.mustTake(EtcdBinaries.provided().etcd(), List.of(retention)));
    assertTrue(refused.getMessage().endsWith("in duration \"5 min\""), refused.getMessage());
  }
}
