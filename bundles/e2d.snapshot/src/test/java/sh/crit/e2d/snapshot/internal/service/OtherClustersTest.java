package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class OtherClustersTest {
  @TempDir Path dir;
  private final List<String> lines = new ArrayList<>();
  private Bench bench;
  private SnapshotService service;
  private String theirs;

  @BeforeEach
  void anotherClusterHasTheStore() throws Exception {
    bench = new Bench(dir);
    theirs = bench.backup(bench.node(), 100).id();
    bench.etcd.clusterId = 0xc2;
    bench.name = "n2";
    service = bench.node().service();
  }

  @Test
  void commandsWithoutAnIdAreRefusedWithTheChoices() throws Exception {
    String own = bench.backup(bench.node(), 7).id();
    String words =
        "is from cluster c1 (backed up by n1), but this cluster is c2; specify the backup in the command: %s for cluster c2, or %s for cluster c1"
            .formatted(own, theirs);

    assertRefused(words, () -> copy(""));
    assertRefused(words, () -> service.testRestore("", lines::add));
    assertRefused(words, () -> service.unpack("", null, dir.resolve("to"), lines::add));
    assertEquals("", service.state().problem());
  }

  @Test
  void withoutEtcdOnlyASharedStoreNeedsAnId() throws Exception {
    bench.etcd.down = true;
    bench.etcd.quorum = false;
    assertEquals(theirs, copy("").id());
    bench.etcd.down = false;
    bench.etcd.quorum = true;
    String own = bench.backup(bench.node(), 7).id();
    bench.etcd.down = true;
    bench.etcd.quorum = false;
    assertRefused(own + " for cluster c2", () -> copy(""));
  }

  @Test
  void theRegularRestoreTestTakesTheOwnBackup() throws Exception {
    String own = bench.backup(bench.node(), 7).id();
    service.testRestoreOwn(lines::add);
    assertEquals(
        List.of(own),
        service.list().stream().filter(b -> !b.drilled().isEmpty()).map(BackupView::id).toList());
  }

  @Test
  void aTimeMeansTheRunningCluster() throws Exception {
    assertRefused("c2 and has no backup there", () -> service.find("", bench.timing.instant()));
    String own = bench.backup(bench.node(), 7).id();
    assertEquals(own, service.find("", bench.timing.instant()).id());
  }

  @Test
  void aRevisionMeansTheRunningCluster() throws Exception {
    assertRefused("c2 and has no backup there", () -> service.stateAt(100));
    String first = bench.backup(bench.node(), 7).id();
    String second = bench.backup(bench.node(), 9).id();
    assertEquals(first + "@8", service.stateAt(8));
    assertEquals(second + "@100", service.stateAt(100));
    assertThrows(E2dException.class, () -> service.stateAt(6));
  }

  @Test
  void aNamedBackupIsTakenAndCalledAnotherClusters() throws Exception {
    assertEquals("n1", copy(theirs).node());
    assertTrue(
        lines.contains("the data is from another cluster c1 (backed up by n1); this cluster is c2"),
        lines::toString);
  }

  @Test
  void aRestoredClusterMayTakeItsPredecessorsBackup() throws Exception {
    bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"earlier\",\"cluster\":\"c1\"}");
    assertEquals(theirs, copy("").id());
  }

  private BackupView copy(String id) throws E2dException {
    return service.copy(id, dir.resolve("other/etcd").toUri().toString(), lines::add);
  }

  private static void assertRefused(String words, Executable command) {
    String message = assertThrows(E2dException.class, command).getMessage();
    assertTrue(message.contains(words), message);
  }
}
