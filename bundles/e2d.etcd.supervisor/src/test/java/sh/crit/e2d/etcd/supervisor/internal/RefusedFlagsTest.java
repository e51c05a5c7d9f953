package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.FlagChoice;
import sh.crit.e2d.etcd.internal.binary.FlagTrial;
import sh.crit.e2d.etcd.internal.binary.WorkingFlags;
import sh.crit.e2d.internal.etcd.process.BinaryManager.Difference;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;

/** A real etcd gets flags that it does not take. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RefusedFlagsTest {
  private static final String GOOD = "--max-txn-ops=200";

  @TempDir Path dir;
  private TestNode node;
  private EtcdSupervisor etcd;

  @BeforeEach
  void makeNode() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    etcd = node.supervisor();
  }

  @AfterEach
  void endProcesses() {
    node.close();
  }

  private static List<String> flags(String... further) {
    return Stream.concat(RealEtcd.ALONE.stream(), Stream.of(further)).toList();
  }

  private void configure(String... further) throws Exception {
    etcd.close();
    node.flags = flags(further);
    etcd = node.supervisor();
    etcd.binaryManager().reviewFlags(() -> true);
  }

  /** Returns etcd's command line. */
  private List<String> serve(Mode mode) throws Exception {
    etcd.stop(Duration.ZERO);
    etcd.start(node.launch(mode));
    node.awaitServing();
    return ProcessInfo.of(ProcessHandle.of(etcd.state().pid()).orElseThrow()).commandLine();
  }

  private void assertWarns(String words) {
    assertTrue(etcd.warnings().toString().contains(words), etcd.warnings().toString());
  }

  @ParameterizedTest
  @CsvSource({"--no-such=1, RESTART", "--auth-token=foo, RECOVER"})
  void goesOnWithTheLastThatWorked(String wrong, Mode mode) throws Exception {
    configure(GOOD);
    serve(Mode.BOOTSTRAP);
    configure("--max-txn-ops=300", wrong);
    assertWarns("continues with the last flags that worked");
    assertEquals(Difference.NONE, etcd.binaryManager().difference());
    etcd.binaryManager().check();
    assertTrue(serve(mode).contains(GOOD));

    configure("--max-txn-ops=300");
    assertEquals(List.of(), etcd.warnings());
    assertEquals(List.of("with --max-txn-ops=300"), etcd.binaryManager().difference().wanted());
  }

  @Test
  void aNewProgramThatRefusesAFlagRestartsNothing() throws Exception {
    String script = "#!/bin/sh\n%s\nexec " + node.binary + " \"$@\"\n";
    node.binary = Files.writeString(dir.resolve("etcd"), script.formatted(""));
    assertTrue(node.binary.toFile().setExecutable(true));
    configure(GOOD);
    serve(Mode.BOOTSTRAP);

    Files.writeString(
        node.binary, script.formatted("case $* in *txn-ops*) echo no -max-txn-ops; exit 2; esac"));
    etcd.binaryManager().reviewFlags(() -> true);

    assertWarns("without the configured max-txn-ops");
    assertEquals(List.of(), etcd.binaryManager().difference().wanted());
  }

  @Test
  void outdatedFlagsAreNotKeptForAnEarlyStart() throws Exception {
    configure(GOOD);
    serve(Mode.BOOTSTRAP);
    configure();
    Files.writeString(node.files.etcdRestart(), "");
    etcd.permitRestart(new RestartPermit(1, 2, node.peerUrl, List.of()));
    assertFalse(Files.exists(node.files.etcdRestart()));
  }

  @Test
  void knowsTheFlagsOfAnEarlierRelease() throws Exception {
    configure(GOOD);
    serve(Mode.BOOTSTRAP);
    etcd.stop(Duration.ZERO);
    assertFalse(Files.exists(node.files.etcdFlags()));
    configure("--no-such=1");
    assertTrue(serve(Mode.RESTART).contains(GOOD));
    assertWarns("not defined: -no-such");
  }

  @Test
  void goesBackWhenOnlyTheRealStartFails() throws Exception {
    configure(GOOD);
    serve(Mode.BOOTSTRAP);
    int port = FreePorts.next();
    configure("--listen-metrics-urls=http://127.0.0.1:" + port);
    assertEquals(Optional.empty(), etcd.binaryManager().refusedFlags());
    etcd.stop(Duration.ZERO);
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      etcd.start(node.launch(Mode.RESTART));
      assertTrue(TestNode.awaitExit(etcd).detail().contains(":" + taken.getLocalPort()));
    }
    assertTrue(serve(Mode.RESTART).contains(GOOD));
    assertWarns("address already in use");
    // A new supervisor, as after an update, does not try the flags again.
    configure("--listen-metrics-urls=http://127.0.0.1:" + port);
    assertEquals(Difference.NONE, etcd.binaryManager().difference());
  }

  @Test
  void aPortIsFreeOnlyIfTheRunningEtcdReleasesIt() throws Exception {
    String metrics = "--listen-metrics-urls=http://127.0.0.1:" + FreePorts.next();
    configure(metrics);
    serve(Mode.BOOTSTRAP);
    configure(metrics, GOOD);
    assertEquals(List.of(), etcd.warnings());
    configure("--listen-metrics-urls=" + node.peerUrl);
    assertWarns("in use");
  }

  @Test
  void aStandbyServesReadsWithThePreviousFlags() throws Exception {
    serve(Mode.BOOTSTRAP);
    configure("--cipher-suites=FOO");
    etcd.stop(Duration.ZERO);
    etcd.start(new EtcdLaunch("a", Mode.RESTART, List.of(), "", true, ""));
    node.awaitServing();
    node.etcdctl("get", "any");
    assertWarns("FOO");
  }

  @Test
  void anotherVersionGetsThePartThatItAccepts() throws Exception {
    configure("--of-another=1", GOOD, "--auto-compaction-retention=1x", "--of-another-too=1");
    new WorkingFlags("another", node.flags).save(node.files);
    EtcdBinary binary = ((LocalBinaryManager) etcd.binaryManager()).selector().next();
    assertEquals(flags(GOOD), new FlagChoice(node.settings()).require(binary));
  }

  @Test
  void neitherBootstrapsWithoutAFlagNorJoinsWithoutAGuard() throws Exception {
    configure("--no-such=1");
    assertThrows(E2dException.class, () -> serve(Mode.BOOTSTRAP));
    etcd.binaryManager().versionToJoin("");
    configure("--peer-cert-alowed-cn=a");
    assertThrows(E2dException.class, () -> etcd.binaryManager().versionToJoin(""));
  }

  @ParameterizedTest
  @CsvSource({
    "--peer-cert-allowed-hostname=b, mutually exclusive",
    "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, HTTP/2",
    "--listen-metrics-urls=https://127.0.0.1:0, accepted"
  })
  void triesThemWithTheCertificates(String flag, String why) throws Exception {
    node.pki = new TestPki(dir.resolve("pki"));
    node.pki.issue("server", TestPki.Form.PKCS8_EC);
    node.pki.issue("peer", TestPki.Form.PKCS8_EC);
    String said =
        new FlagTrial(node.settings(), node.binary)
            .refusal(List.of("--peer-cert-allowed-cn=a", flag))
            .orElse("accepted");
    assertTrue(said.contains(why), said);
  }
}
