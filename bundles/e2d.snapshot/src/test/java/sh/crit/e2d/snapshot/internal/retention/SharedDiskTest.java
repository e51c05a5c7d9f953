package sh.crit.e2d.snapshot.internal.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.testkit.disk.TinyDisk;

/** The store and etcd's data are on one disk of 16 MiB, and a backup has 1 MiB. */
class SharedDiskTest {
  private TinyDisk disk;
  private Bench bench;
  private BackupNode node;

  @BeforeEach
  void mount(@TempDir Path dir) throws Exception {
    disk = TinyDisk.of(16, dir);
    // The store resolves links, which leads from the disk to what its mount point covers.
    Files.createDirectories(dir.resolve("store/etcd.snapshot.history"));
    Files.createDirectories(dir.resolve("other.history"));
    bench = new Bench(disk.root());
    bench.etcd.pages = 256;
    bench.etcd.dbSize = 1 << 20;
    bench.interval = Duration.ofHours(6);
    node = bench.node();
  }

  @AfterEach
  void unmount() {
    if (disk != null) {
      node.close();
      disk.close();
    }
  }

  private List<Long> revisions() throws E2dException {
    return node.service().list().stream().map(BackupView::revision).toList();
  }

  private boolean warns() {
    return node.warnings().stream().anyMatch(line -> line.startsWith(DiskReserve.WARNING));
  }

  private void backUp(int first, int last) throws E2dException {
    for (int revision = first; revision <= last; revision++) {
      bench.backup(node, revision);
      assertTrue(FreeSpace.ofSystem(disk.root()) > 3 << 20, "at revision " + revision);
    }
  }

  private static void assertRefused(Executable work) {
    String why = assertThrows(E2dException.class, work).getMessage();
    assertTrue(why.contains("kept for etcd"), why);
  }

  @Test
  void theWarningComesBeforeTheHistoryIsShortened() throws Exception {
    node.start();
    backUp(8, 13);
    assertTrue(warns());
    assertTrue(revisions().contains(7L));

    backUp(14, 25);
    assertEquals(List.of(25L, 24L, 23L, 22L), revisions().subList(0, 4));
  }

  @Test
  void aRefusedBackupMakesSpaceForItself() throws Exception {
    backUp(8, 25);
  }

  @Test
  void theTargetOfAPlanStaysForAWhile() throws Exception {
    node.service().find(bench.backup(node, 8).id(), null);
    backUp(9, 25);
    assertTrue(revisions().contains(8L));

    bench.timing.pass(Duration.ofMinutes(30));
    backUp(26, 36);
    assertFalse(revisions().contains(8L));
  }

  @Test
  void theTargetOfAnotherNodesPlanStaysToo() throws Exception {
    bench.node().service().find(bench.backup(node, 8).id(), null);
    backUp(9, 25);
    assertTrue(revisions().contains(8L));

    bench.timing.pass(Duration.ofMinutes(30));
    backUp(26, 36);
    assertFalse(revisions().contains(8L));
  }

  /** A command without a node has no member to ask, and sees only the machine's processes. */
  @Test
  void anExportWithoutANodeLeavesTheReserveToARunningEtcd(@TempDir Path bin) throws Exception {
    backUp(8, 8);
    disk.take(10);
    String besideMember = keptByExport();
    bench.etcd.down = true;
    Path program = Files.createSymbolicLink(bin.resolve("etcd"), Path.of("/bin/sh"));
    Process etcd = new ProcessBuilder(program.toString()).start();
    try {
      assertEquals(besideMember, keptByExport());
    } finally {
      etcd.destroyForcibly().waitFor();
    }
  }

  /** No export fits on this disk, but the refusal tells how much it would have left free. */
  private String keptByExport() {
    Path to = disk.root().resolve("other");
    Executable export = () -> bench.node().service().export("", "", to, line -> {});
    String why = assertThrows(E2dException.class, export).getMessage();
    return why.substring(why.indexOf(" but "), why.indexOf(" are kept for etcd"));
  }

  @Test
  void theHistoryStaysWhileItIsRead() throws Exception {
    node.start();
    backUp(8, 9);
    try (StoredHistory.Reading history = node.history().own(bench.etcd.clusterId, 0)) {
      disk.take(7);
      bench.timing.pass(Duration.ofMinutes(1));
      history.unpack(history.backups().get(0), OutputStream.nullOutputStream(), line -> {});
    }
    bench.timing.pass(Duration.ofMinutes(1));
    assertEquals(List.of(9L), revisions());
  }

  @Test
  void theNewestStaysAndBackupsGoOnWhenThereIsSpace() throws Exception {
    node.start();
    backUp(8, 9);
    disk.take(7);
    bench.timing.pass(Duration.ofMinutes(1));
    assertEquals(List.of(9L), revisions());

    disk.take(10);
    assertRefused(() -> bench.backup(node, 10));
    assertEquals(List.of(9L), revisions());

    disk.free();
    bench.timing.pass(Duration.ofMinutes(1));
    assertEquals(List.of(10L, 9L), revisions());
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aSmallHistoryIsNotLostInVain() throws Exception {
    node.start();
    backUp(8, 9);
    disk.fill();
    bench.timing.pass(Duration.ofMinutes(1));

    assertTrue(warns());
    assertEquals(List.of(9L, 8L, 7L), revisions());
  }

  @Test
  void otherWorkLeavesTheReserveToo() throws Exception {
    backUp(8, 8);
    disk.take(10);
    Path to = disk.root().resolve("other");

    assertRefused(() -> node.service().copy("", to.toUri().toString(), line -> {}));
    assertRefused(() -> node.service().export("", "", to, line -> {}));
    assertRefused(() -> node.service().unpack("", null, to, line -> {}));
    assertRefused(() -> node.service().testRestore("", line -> {}));
  }
}
