package sh.crit.e2d.snapshot.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.service.SnapshotService;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** A node with read-only access to a store can still verify its backups. */
class ReadOnlyStoreTest {
  @TempDir Path dir;
  private final List<String> told = new ArrayList<>();
  private Bench bench;
  private BackupView made;

  @BeforeEach
  void make() throws Exception {
    bench = new Bench(dir);
    made = bench.backup(bench.node(), 7);
    bench.timing.pass(Duration.ofHours(1));
    bench.faults.readOnly = true;
  }

  private void assertReportedOnce() {
    assertEquals(
        List.of(
            "backup "
                + made.id()
                + " is intact, but this could not be recorded: the store: access is denied"),
        told.stream().filter(line -> line.contains("denied")).toList());
  }

  @Test
  void aGoodBackupIsVerified() throws Exception {
    BackupView verified = bench.node().service().verify("", told::add);

    assertEquals(bench.timing.instant().toString(), verified.verified());
    assertReportedOnce();
    assertEquals(List.of(made), bench.node().service().list());
  }

  @Test
  void aGoodBackupIsTestRestored() throws Exception {
    BackupNode node = bench.node();

    BackupView testRestored = node.service().testRestore("", told::add).backup();

    assertEquals(bench.timing.instant().toString(), testRestored.drilled());
    assertReportedOnce();
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void theReasonIsReportedForADamagedBackup() throws Exception {
    Path file = bench.history(made.id(), ".db");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);

    for (boolean testRestore : new boolean[] {false, true}) {
      SnapshotService service = bench.node().service();
      E2dException thrown =
          assertThrows(
              E2dException.class,
              () -> {
                if (testRestore) {
                  service.testRestore("", told::add);
                } else {
                  service.verify("", told::add);
                }
              });
      assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.code(), thrown.getMessage());
      assertTrue(thrown.getMessage().contains(made.id()), thrown.getMessage());
    }
  }
}
