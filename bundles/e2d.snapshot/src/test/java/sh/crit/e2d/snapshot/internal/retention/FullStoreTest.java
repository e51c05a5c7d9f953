package sh.crit.e2d.snapshot.internal.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Old backups are deleted after each new one, and a full store takes no new one. */
class FullStoreTest {
  private static final int SPACE = 10;

  @TempDir Path dir;

  private Bench full() throws Exception {
    Bench bench = new Bench(dir);
    for (int i = 0; i < SPACE; i++) {
      bench.backup(bench.node(), 10 + i);
    }
    bench.faults.isFull = () -> list(bench).size() >= SPACE;
    return bench;
  }

  private static List<BackupView> list(Bench bench) {
    try {
      return bench.node().service().list();
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void backupsThatRetentionDoesNotKeepMakeSpace() throws Exception {
    Bench bench = full();
    bench.timing.pass(Duration.ofHours(3));

    BackupView made = bench.backup(bench.node(), 50);

    assertEquals(50, made.revision());
    assertTrue(list(bench).size() < SPACE, () -> list(bench).toString());
  }

  /** Retention would delete them within an hour, and nothing would be backed up until then. */
  @Test
  void aStoreThatIsFullOfNewBackupsIsThinned() throws Exception {
    Bench bench = full();
    BackupNode node = bench.node();

    assertEquals(50, bench.backup(node, 50).revision());

    assertEquals(SPACE, list(bench).size(), "only the oldest made room");
    assertTrue(node.warnings().toString().contains("the store is full"), node.warnings()::toString);
    assertEquals(1, node.service().state().warnings(), "for the alert: no backup has failed");
  }

  @Test
  void backupsGoOnByThemselvesWhenThereIsSpace() throws Exception {
    Bench bench = full();
    bench.faults.isFull = () -> true;
    bench.etcd.revision = 50;
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(20));
    assertTrue(node.service().state().problem().contains("enlarge the store"));
    assertTrue(node.warnings().toString().contains("enlarge the store"), node.warnings()::toString);

    bench.faults.isFull = () -> false;
    bench.timing.pass(Duration.ofMinutes(6));

    assertEquals(50, node.service().state().newest().revision());
    assertEquals("", node.service().state().problem());
  }

  @Test
  void theNewestIsKnownWhereNoneFits() throws Exception {
    Bench bench = full();
    bench.faults.isFull = () -> true;
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));

    assertEquals(19, node.service().state().newest().revision());
  }

  /** As when etcd's snapshot is written there on its way to the store. */
  @Test
  void aFullDiskOfThisMachineDeletesNothing() throws Exception {
    Bench bench = full();
    List<BackupView> before = list(bench);
    bench.etcd.breaksAfter = 0;
    bench.etcd.breaksBecause = "No space left on device";

    assertThrows(E2dException.class, () -> bench.backup(bench.node(), 50));

    assertEquals(before, list(bench));
  }

  @Test
  void theLatestStayWhateverFillsTheDisk() throws Exception {
    Bench bench = full();
    bench.faults.isFull = () -> true;

    for (int i = 0; i < 3; i++) {
      E2dException thrown = assertThrows(E2dException.class, () -> bench.backup(bench.node(), 50));
      assertTrue(thrown.getMessage().contains("No space left"), thrown.getMessage());
      assertTrue(thrown.getMessage().contains("enlarge the store"), thrown.getMessage());
    }
    assertEquals(List.of(19L, 18L, 17L), list(bench).stream().map(BackupView::revision).toList());
  }
}
