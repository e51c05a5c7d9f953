package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.client.FakeControlSocket;
import sh.crit.e2d.launcher.internal.process.FakeProcesses;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;
import sh.crit.e2d.launcher.internal.process.SystemService;

class StopperTest {
  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();
  private NodeFiles files;

  @BeforeEach
  void prepare() throws IOException {
    files = new NodeFiles(directory.resolve("node"));
    Files.createDirectories(files.home());
  }

  @AfterEach
  void leaveNothingBehind() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void nothingToStop() throws Exception {
    assertEquals(
        new Stopper.Stopped(OptionalLong.empty(), OptionalLong.empty()), new Stopper(files).stop());
  }

  @Test
  void stopsAnOrphanedEtcdByItsProcessId() throws Exception {
    Process etcd = process(files.etcdPid(), "exec sleep 600");
    assertEquals(OptionalLong.of(etcd.pid()), new Stopper(files).stop().etcd());
    assertFalse(etcd.toHandle().isAlive());
  }

  @Test
  void killsAnEtcdThatIgnoresTheSignal() throws Exception {
    Process etcd = process(files.etcdPid(), "trap '' TERM; echo ready; while :; do sleep 1; done");
    assertEquals('r', etcd.getInputStream().read());
    assertTrue(new OrphanedEtcd(files).stop(Duration.ofMillis(50)));
    assertFalse(etcd.toHandle().isAlive());
  }

  @Test
  void sparesAnotherProcessWithTheSameId() throws Exception {
    Process stranger = process(files.etcdPid(), "exec sleep 600");
    ProcessRecord record = ProcessRecord.of(stranger.pid()).orElseThrow();
    new ProcessRecord(record.pid(), "before the reboot", record.command()).write(files.etcdPid());
    assertEquals(OptionalLong.empty(), new Stopper(files).stop().etcd());
    assertTrue(stranger.isAlive());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "e2d", "e2d/etcd.pid"})
  void rootSparesAProcessThatAnotherUserHasRecorded(String ofOtherUser) throws Exception {
    assumeTrue(SystemService.isRoot(), "only root can give files away");
    Process ofRoot = process(files.etcdPid(), "exec sleep 600");
    Files.createSymbolicLink(files.e2dPid(), files.etcdPid());
    Files.setAttribute(files.dataDir().resolve(ofOtherUser), "unix:uid", 65534);

    new Stopper(files).detach();
    new Stopper(files).stop();

    assertTrue(ofRoot.isAlive());
  }

  /** A copied data directory has the records of its original, which may run on this machine. */
  @Test
  void sparesTheEtcdOfTheOriginal() throws Exception {
    Path database = directory.resolve("original").resolve("member").resolve("snap").resolve("db");
    Files.createDirectories(database.getParent());
    Files.createFile(database);
    Process original = process(files.etcdPid(), "exec sleep 600 9<'" + database + "'");

    assertEquals(OptionalLong.empty(), new Stopper(files).stop().etcd());
    assertTrue(original.isAlive());
  }

  @Test
  void stopsTheE2dThroughItsSocket() throws Exception {
    Process e2d = process(files.e2dPid(), "exec sleep 600");
    try (FakeControlSocket fake =
        new FakeControlSocket(
            files.controlSocket(),
            (request, out) -> {
              e2d.destroy();
              FakeControlSocket.exit(out, 0);
            })) {
      assertEquals(OptionalLong.of(e2d.pid()), new Stopper(files).stop().appliance());
      assertEquals(List.of("shutdown", "--yes"), fake.requests().get(0).command());
    }
  }

  @Test
  void terminatesAnE2dThatRefuses() throws Exception {
    Process e2d = process(files.e2dPid(), "exec sleep 600");
    try (FakeControlSocket fake =
        new FakeControlSocket(
            files.controlSocket(), (request, out) -> FakeControlSocket.exit(out, 1))) {
      new Stopper(files).stop();
      assertFalse(e2d.toHandle().isAlive());
      assertEquals(1, fake.requests().size());
    }
  }

  @Test
  void findsProcessesWithoutTheNodesFiles() throws Exception {
    try (FakeProcesses processes = new FakeProcesses()) {
      Process e2d = processes.e2d(directory, files);
      Process etcd = processes.etcd(files);
      Files.delete(files.home().resolve("etcd.log"));
      Files.delete(files.home().resolve("appliance.lock"));
      Files.delete(files.home());
      Files.delete(files.dataDir());

      E2dException refused = assertThrows(E2dException.class, () -> ProcessLock.requireFree(files));
      assertTrue(refused.getMessage().contains("process " + e2d.pid()));
      Stopper.Stopped stopped = new Stopper(files).stop();

      assertEquals(OptionalLong.of(e2d.pid()), stopped.appliance());
      assertEquals(OptionalLong.of(etcd.pid()), stopped.etcd());
      assertFalse(e2d.toHandle().isAlive() || etcd.toHandle().isAlive());
    }
  }

  @Test
  void doesNotWaitForASuspendedE2d() throws Exception {
    Process e2d = process(files.e2dPid(), "exec sleep 600");
    String pid = Long.toString(e2d.pid());
    assertEquals(0, new ProcessBuilder("kill", "-STOP", pid).start().waitFor());
    org.awaitility.Awaitility.await().until(() -> NodeProcesses.suspended(e2d.toHandle()));
    E2dException refused = assertThrows(E2dException.class, () -> new Stopper(files).stop());
    assertTrue(refused.getMessage().contains("kill -CONT " + pid), refused.getMessage());
  }

  /** Starts a process and records it as one of the node's. */
  private Process process(Path record, String script) throws Exception {
    Process process = new ProcessBuilder("sh", "-c", script).start();
    started.add(process);
    if (script.startsWith("exec")) {
      org.awaitility.Awaitility.await()
          .until(() -> process.info().command().orElse("").endsWith("sleep"));
    }
    ProcessRecord.of(process.pid()).orElseThrow().write(record);
    return process;
  }
}
