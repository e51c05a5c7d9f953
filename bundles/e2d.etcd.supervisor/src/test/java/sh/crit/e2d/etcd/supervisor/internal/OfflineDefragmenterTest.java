package sh.crit.e2d.etcd.supervisor.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.binary.EtcdBinary;
import sh.crit.e2d.etcd.internal.binary.EtcdVersion;
import sh.crit.e2d.internal.etcd.process.Defragmenter;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;

@Tag("long")
class OfflineDefragmenterTest {
  @TempDir Path dir;
  private TestNode node;
  private Path realTool;
  private Path database;
  private Path work;
  private EtcdSupervisor supervisor;
  private Defragmenter defragmenter;
  private volatile long free = 1L << 40;

  /** The test's copy of etcd has no tool beside it at first. */
  @BeforeEach
  void serve() throws Exception {
    node = new TestNode("a", dir.resolve("data"));
    realTool =
        new EtcdBinary(node.binary, "", EtcdVersion.find("etcd Version: 3.5.0").orElseThrow())
            .tool()
            .orElseThrow();
    node.binary = Files.copy(node.binary, dir.resolve("etcd"));
    node.space = path -> free;
    database = node.files.member().resolve("snap/db");
    work = database.resolveSibling("defrag");
    supervisor = node.serving();
    defragmenter = supervisor.binaryManager().defragmenter();
    node.etcdctl("put", "kept", "value");
  }

  @AfterEach
  void endProcesses() {
    node.close();
  }

  private void tool(String script) throws IOException {
    Path file = Files.writeString(dir.resolve("etcdutl"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private void assertStartsWithItsData() throws Exception {
    node.supervisor().start(node.launch(Mode.RESTART));
    assertFalse(Files.exists(work));
    assertEquals("value", node.etcdctl("get", "kept", "--print-value-only").strip());
  }

  @Test
  void shrinksTheFileOfAKilledEtcdAndRefusesWhatItCannotDo() throws Exception {
    assertEquals(
        ErrorCode.ETCD_MISSING,
        assertThrows(E2dException.class, () -> defragmenter.check(0)).code());
    tool("exec " + realTool + " \"$@\"");
    free = 100_000_000;
    String full = assertThrows(E2dException.class, () -> defragmenter.check(free)).getMessage();
    assertTrue(full.contains("not enough space for a defragmented copy"), full);
    assertEquals(
        ErrorCode.PRECONDITION_FAILED, assertThrows(E2dException.class, defragmenter::run).code());
    for (int i = 0; i < 4; i++) {
      node.etcdctl("put", "large", "x".repeat(i < 3 ? 100_000 : 1));
    }
    node.etcdctl("compact", "--physical", "6");
    supervisor.stop(Duration.ZERO);
    long before = Files.size(database);

    defragmenter.run();

    assertTrue(Files.size(database) < before / 2, Files.size(database) + " of " + before);
    assertStartsWithItsData();
  }

  @Test
  void keepsTheDatabaseWhenTheToolFailsOrLeavesSomethingElse() throws Exception {
    supervisor.stop(TestNode.TIMEOUT);

    tool("echo 'Error: no space left on device'; exit 1");
    String failed = assertThrows(E2dException.class, defragmenter::run).getMessage();
    assertTrue(failed.endsWith("etcdutl failed: Error: no space left on device"), failed);

    tool("cd ${2#*=}/member/snap && rm db && touch db");
    String other = assertThrows(E2dException.class, defragmenter::run).getMessage();
    assertTrue(other.contains("differs from the database"), other);

    tool("touch ${2#*=}/begun; exec sleep 600");
    FutureTask<E2dException> run =
        new FutureTask<>(() -> assertThrows(E2dException.class, defragmenter::run));
    new Thread(run, "defragmenter").start();
    await().atMost(TestNode.TIMEOUT).until(() -> Files.exists(work.resolve("begun")));
    defragmenter.abandon("it is needed");
    assertEquals(ErrorCode.CANCELLED, run.get().code());

    assertStartsWithItsData();
  }

  @Test
  void theNextStartEndsTheToolOfAKilledE2d() throws Exception {
    supervisor.stop(TestNode.TIMEOUT);
    Path link = Files.createDirectories(work.resolve("member/snap")).resolve("db");
    Files.createLink(link, database);
    String holdsTheDatabase = "exec 9<\"$0\"; flock 9; echo; read -r line";
    Process orphan =
        new ProcessBuilder("sh", "-c", holdsTheDatabase, link.toString(), "--data-dir=" + work)
            .start();
    try {
      assertEquals('\n', orphan.getInputStream().read());

      assertStartsWithItsData();
    } finally {
      orphan.destroyForcibly();
    }
  }
}
