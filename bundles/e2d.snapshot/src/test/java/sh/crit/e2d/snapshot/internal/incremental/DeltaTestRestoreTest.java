package sh.crit.e2d.snapshot.internal.incremental;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots.TestRestore;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** A restore test restores the newest backup and the changes after it, like a real restore. */
@Tag("long")
class DeltaTestRestoreTest {
  private static final int CHANGES = 4;

  @TempDir Path dir;
  private DeltaBench bench;
  private String base;
  private final long[] revisions = new long[CHANGES];

  @BeforeEach
  void start() throws Exception {
    bench = new DeltaBench(dir, true);
    bench.etcd.put("key", "before");
    base = bench.backup();
    Recorder recorder = bench.recorder();
    for (int i = 0; i < CHANGES; i++) {
      revisions[i] = bench.etcd.put("key-" + i, "value");
      bench.catchUp(recorder);
    }
    recorder.end();
  }

  @AfterEach
  void stop() {
    bench.close();
  }

  private TestRestore testRestore(String id) throws E2dException {
    TestRestore testRestore = bench.node().service().testRestore(id, line -> {});
    assertTrue(Files.notExists(dir.resolve("node/e2d/drill")), "nothing is left behind");
    assertEquals(base, testRestore.backup().id());
    return testRestore;
  }

  @Test
  void theNewestBackupIsTestedWithTheChangesAfterIt() throws Exception {
    TestRestore whole = testRestore("");

    assertEquals(revisions[CHANGES - 1], whole.revision());
    assertEquals(1 + CHANGES, whole.keys());
    assertEquals(revisions[1], testRestore(base + "@" + revisions[1]).revision());
    assertTrue(testRestore(base).revision() < revisions[0], "the backup alone");
  }

  @Test
  void damagedChangesFailTheRestoreTestAndNotTheBackup() throws Exception {
    Path chunk = bench.chunkFiles().get(2);
    byte[] bytes = Files.readAllBytes(chunk);
    bytes[bytes.length / 2] ^= 1;
    Files.write(chunk, bytes);

    E2dException thrown = assertThrows(E2dException.class, () -> testRestore(""));

    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.code());
    assertTrue(
        thrown.getMessage().contains("are usable up to revision " + revisions[1] + " only"),
        thrown.getMessage());
    BackupView backup = bench.node().service().list().get(1);
    assertEquals(base, backup.id());
    assertEquals("", backup.drilled(), "it has not passed");
    assertFalse(backup.verified().isEmpty(), "but is still marked as verified");
    assertEquals(revisions[CHANGES - 1], bench.node().service().list().get(0).revision());
  }
}
