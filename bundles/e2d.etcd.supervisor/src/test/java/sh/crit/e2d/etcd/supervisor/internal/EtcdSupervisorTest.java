package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.etcd.internal.binary.ExitDiagnosis;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.ProcessRecord;

@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class EtcdSupervisorTest {
  @TempDir Path dir;
  private TestNode node;

  @BeforeEach
  void makeNode() {
    node = new TestNode("a", dir.resolve("data"));
  }

  @AfterEach
  void endProcesses() throws Exception {
    node.close();
  }

  @Test
  void startsEtcdInASessionOfItsOwnAndRecordsIt() throws Exception {
    EtcdSupervisor supervisor = node.serving();

    long pid = supervisor.state().pid();
    assertTrue(supervisor.state().running());
    assertFalse(supervisor.state().adopted());
    String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    assertEquals(Long.toString(pid), fields[2], "process group");
    assertEquals(Long.toString(pid), fields[3], "session");
    ProcessRecord record = ProcessRecord.read(node.files.etcdPid()).orElseThrow();
    assertEquals(pid, record.pid());
    assertEquals(node.binary.toRealPath().toString(), record.command());
    assertEquals(
        "rwx------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(node.files.dataDir())));
  }

  @Test
  void passesOnlyNeededVariablesToEtcd() throws Exception {
    EtcdSupervisor supervisor = node.serving();

    String environment =
        Files.readString(Path.of("/proc", Long.toString(supervisor.state().pid()), "environ"));
    List<String> names =
        List.of(environment.split("\0", -1)).stream().map(e -> e.split("=", 2)[0]).toList();
    assertTrue(System.getenv().containsKey("E2D_TEST_SECRET"), "the build sets it");
    assertTrue(System.getenv().containsKey("ETCD_E2D_TEST"), "the build sets it");
    assertFalse(names.contains("E2D_TEST_SECRET"));
    assertFalse(names.contains("ETCD_E2D_TEST"));
    assertTrue(names.contains("PATH"));
  }

  @Test
  void stopsInOrderAndStartsAgain() throws Exception {
    EtcdSupervisor supervisor = node.serving();

    supervisor.stop(TestNode.TIMEOUT);

    assertFalse(supervisor.state().running());
    assertEquals(Reason.STOPPED, supervisor.state().lastExit().orElseThrow().reason());
    assertTrue(node.log().contains("closed etcd server"), "it was stopped, not killed");
    assertFalse(Files.exists(node.files.etcdPid()));
    supervisor.stop(TestNode.TIMEOUT);
    supervisor.start(node.launch(Mode.RESTART));
    node.awaitServing();
    assertTrue(Files.exists(node.files.logs().resolve("etcd.log.1")));
  }

  @Test
  void killsAnEtcdThatDoesNotStopInTime() throws Exception {
    EtcdSupervisor supervisor = node.serving();
    signal("STOP", supervisor.state().pid());

    supervisor.stop(Duration.ofMillis(200));

    assertFalse(supervisor.state().running());
    assertEquals(Reason.STOPPED, supervisor.state().lastExit().orElseThrow().reason());
  }

  @Test
  void keepsTheStacksOfASuspendedEtcdThatItAborts() throws Exception {
    EtcdSupervisor supervisor = node.serving();
    Path stacks = Files.writeString(node.files.logs().resolve("etcd.stacks"), "earlier");
    signal("STOP", supervisor.state().pid());

    supervisor.abort();
    supervisor.abort();

    assertEquals(Reason.STOPPED, supervisor.state().lastExit().orElseThrow().reason());
    assertTrue(Files.readString(stacks).contains("(*EtcdServer).run"));
    assertEquals("earlier", Files.readString(stacks.resolveSibling("etcd.stacks.1")));
    Files.writeString(stacks, Files.readString(stacks) + "crc mismatch\n");
    assertEquals(Reason.KILLED, ExitDiagnosis.explain(stacks, 2).reason());
  }

  @Test
  void noticesAForeignKill() throws Exception {
    EtcdSupervisor supervisor = node.serving();
    CountDownLatch told = new CountDownLatch(1);
    EtcdProcess.Subscription subscription = supervisor.onChange(told::countDown);

    signal("KILL", supervisor.state().pid());

    assertTrue(told.await(TestNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertEquals(Reason.KILLED, TestNode.awaitExit(supervisor).reason());
    assertEquals(137, supervisor.state().lastExit().orElseThrow().exitCode());
    subscription.close();
  }

  @Test
  void aForeignSignalIsNotAStop() throws Exception {
    EtcdSupervisor supervisor = node.serving();

    signal("TERM", supervisor.state().pid());

    assertEquals(Reason.KILLED, TestNode.awaitExit(supervisor).reason());
  }

  @Test
  void aNewE2dAdoptsTheRunningEtcd() throws Exception {
    EtcdSupervisor old = node.serving();
    long pid = old.state().pid();
    old.close();

    EtcdSupervisor fresh = node.supervisor();

    assertTrue(fresh.state().running());
    assertTrue(fresh.state().adopted());
    assertEquals(pid, fresh.state().pid());
    fresh.stop(TestNode.TIMEOUT);
    assertFalse(ProcessHandle.of(pid).map(ProcessInfo::isAlive).orElse(false));
    assertEquals(Reason.STOPPED, fresh.state().lastExit().orElseThrow().reason());
  }

  @Test
  void adoptsAnEtcdWithoutARecord() throws Exception {
    EtcdSupervisor old = node.serving();
    long pid = old.state().pid();
    old.close();
    Files.delete(node.files.etcdPid());

    EtcdSupervisor fresh = node.supervisor();

    assertEquals(pid, fresh.state().pid());
    assertEquals(pid, ProcessRecord.read(node.files.etcdPid()).orElseThrow().pid());
  }

  @Test
  void neverAdoptsAnotherProcess() throws Exception {
    Files.createDirectories(node.files.home());
    ProcessRecord.of(ProcessHandle.current().pid()).orElseThrow().write(node.files.etcdPid());

    assertFalse(node.supervisor().state().running());
  }

  @Test
  void noticesTheEndOfAnAdoptedProcess() throws Exception {
    EtcdSupervisor old = node.serving();
    long pid = old.state().pid();
    old.close();
    EtcdSupervisor fresh = node.supervisor();

    signal("TERM", pid);

    assertEquals(Reason.KILLED, TestNode.awaitExit(fresh).reason());
    assertEquals(
        "received signal; shutting down terminated",
        fresh.state().lastExit().orElseThrow().detail());
    assertEquals(-1, fresh.state().lastExit().orElseThrow().exitCode());
  }

  @Test
  void neverStartsASecondEtcd() throws Exception {
    EtcdSupervisor supervisor = node.serving();
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.RESTART);

    // Started without this supervisor.
    supervisor.stop(TestNode.TIMEOUT);
    EtcdSupervisor other = node.supervisor();
    other.start(node.launch(Mode.RESTART));
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.RESTART);
    assertNotEquals(0, other.state().pid());
  }

  @Test
  void refusesToFoundOnDataAndToRestartWithout() throws Exception {
    EtcdSupervisor supervisor = node.supervisor();
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.RESTART);
    Files.createDirectories(node.files.member().resolve("wal"));
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.BOOTSTRAP);
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.JOIN);
    assertRefused(ErrorCode.PRECONDITION_FAILED, supervisor, Mode.RESTART);
  }

  @Test
  void namesTheAddressInUse() throws Exception {
    URI url = URI.create(node.peerUrl);
    try (ServerSocket taken =
        new ServerSocket(url.getPort(), 1, InetAddress.getLoopbackAddress())) {
      E2dException refusal =
          assertRefused(ErrorCode.ADDRESS_IN_USE, node.supervisor(), Mode.BOOTSTRAP);
      assertTrue(refusal.getMessage().contains(Integer.toString(taken.getLocalPort())));
    }
    assertFalse(Files.exists(node.files.member()));
  }

  /** The names of the domain "invalid" never resolve. */
  @Test
  void bootstrapsNoClusterWhosePeersItCannotResolve() throws Exception {
    List<Ballot.InitialMember> initialMembers =
        List.of(
            new Ballot.InitialMember(node.name, node.peerUrl),
            new Ballot.InitialMember("n2", "http://n2.invalid:2380"));

    E2dException refusal =
        assertThrows(
            E2dException.class,
            () ->
                node.supervisor()
                    .start(
                        new EtcdLaunch(
                            node.name, Mode.BOOTSTRAP, initialMembers, "token", false, "")));

    assertEquals(ErrorCode.REFUSED_FOR_NOW, refusal.code());
    assertTrue(refusal.getMessage().contains("n2.invalid"), refusal.getMessage());
    assertFalse(Files.exists(node.files.member()));
  }

  @Test
  void refusesADirectoryThatEverybodyMayWriteTo() throws Exception {
    Files.createDirectory(node.files.dataDir());
    Files.setPosixFilePermissions(
        node.files.dataDir(), PosixFilePermissions.fromString("rwxrwxrwx"));

    assertRefused(ErrorCode.STORAGE_UNUSABLE, node.supervisor(), Mode.BOOTSTRAP);
  }

  @Test
  void namesABinaryThatCannotRun() throws Exception {
    node.binary = dir.resolve("nothing");
    E2dException refusal = assertRefused(ErrorCode.ETCD_MISSING, node.supervisor(), Mode.BOOTSTRAP);
    assertTrue(refusal.getMessage().contains("does not exist"));
  }

  @Test
  void keepsTheLogWithinItsLimitWhileEtcdRuns() throws Exception {
    EtcdSupervisor supervisor = node.serving();
    Path log = node.files.logs().resolve("etcd.log");
    Path old = node.files.logs().resolve("etcd.log.1");
    String line = "{\"level\":\"debug\",\"msg\":\"" + "x".repeat(1000) + "\"}\n";

    Files.writeString(log, line.repeat(9000), java.nio.file.StandardOpenOption.APPEND);

    await().atMost(TestNode.TIMEOUT).until(() -> Files.exists(old) && Files.size(log) < 1_000_000);
    assertTrue(Files.size(old) > 8_000_000);
    supervisor.stop(TestNode.TIMEOUT);
    assertTrue(node.log().contains("closed etcd server"), "etcd continues in the truncated file");
  }

  private E2dException assertRefused(ErrorCode code, EtcdSupervisor supervisor, Mode mode) {
    E2dException refusal =
        assertThrows(E2dException.class, () -> supervisor.start(node.launch(mode)));
    assertEquals(code, refusal.code(), refusal.getMessage());
    return refusal;
  }

  private static void signal(String name, long pid) throws Exception {
    assertEquals(0, new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start().waitFor());
  }
}
