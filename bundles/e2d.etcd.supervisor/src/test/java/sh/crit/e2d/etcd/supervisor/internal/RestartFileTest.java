package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.process.DetachedProcess;
import sh.crit.e2d.common.process.SearchPath;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.etcd.process.RestartRecord;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;

class RestartFileTest {
  @TempDir Path dir;
  private TestNode node;

  @AfterEach
  void endProcesses() {
    if (node != null) {
      node.close();
    }
  }

  private RestartPermit permit() {
    return new RestartPermit(1, 2, node.peerUrl, List.of());
  }

  /** The flags of an initial member would make an etcd without its log found another cluster. */
  @Test
  void anInitialMemberRunsAgainWithTheRecordedCommand() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    EtcdSupervisor supervisor = node.serving();
    supervisor.permitRestart(permit());
    File file = node.files.etcdRestart().toFile();
    long written = file.lastModified();
    assertTrue(file.setLastModified(written - 3_600_000));
    await("a sign of life").atMost(TestNode.TIMEOUT).until(() -> file.lastModified() >= written);
    supervisor.stop(TestNode.TIMEOUT);

    RestartRecord record =
        RestartRecord.parse(Files.readString(node.files.etcdRestart())).orElseThrow();
    assertEquals(permit(), record.permit());
    assertTrue(record.commandLine().contains("--initial-cluster-state=existing"));
    assertFalse(String.join(" ", record.commandLine()).contains("--initial-cluster="));
    Path log = dir.resolve("again.log");
    Process again =
        DetachedProcess.start(
            record.commandLine(), dir, log, SearchPath.parse(System.getenv("PATH")));
    try {
      await()
          .atMost(TestNode.TIMEOUT)
          .until(() -> Files.readString(log).contains("serving client traffic"));
    } finally {
      again.destroyForcibly();
    }

    supervisor.forbidRestart();
    assertFalse(Files.exists(node.files.etcdRestart()));
    supervisor.forbidRestart();
  }

  @Test
  void aReplacedProgramIsLeftToTheE2d() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    node.binary = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("etcd"));
    EtcdSupervisor supervisor = node.serving();
    Path other = Files.copy(EtcdBinaries.provided().etcd(), dir.resolve("other"));
    Files.move(other, node.binary, StandardCopyOption.REPLACE_EXISTING);

    supervisor.permitRestart(permit());

    assertFalse(Files.exists(node.files.etcdRestart()));
    assertTrue(Files.exists(node.files.machine()), "the data is used here nevertheless");
  }
}
