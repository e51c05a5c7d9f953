package sh.crit.e2d.snapshot.internal.recording;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Each turn of the recorder ends with an {@link Error} here, and the store is a folder. */
class BrokenRecorderTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupNode node;

  @BeforeEach
  void create() throws E2dException {
    bench = new Bench(dir);
    bench.interval = Duration.ofHours(1);
    bench.deltaInterval = Duration.ofSeconds(1);
    node = bench.node();
    bench.backup(node, 7);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      bench.etcd.revision++;
      bench.timing.pass(Duration.ofSeconds(13));
    }
  }

  @Test
  void itIsReportedAndBackupsTakeItsPlace() throws Exception {
    node.start();
    write(6);
    bench.timing.pass(Duration.ofMinutes(2));

    assertEquals(
        "changes between backups are not stored: ",
        node.service().state().problem().replaceFirst("(?<=: ).*", ""));
    assertFalse(node.service().state().changesOverdue().isEmpty());
    assertEquals(bench.etcd.revision, node.service().list().get(0).revision());
  }

  @Test
  void aFollowersOwnFolderGetsNoChangesAndThatIsFine() {
    bench.leads = false;
    bench.etcd.leaderId = 2;
    node.start();
    write(20);

    assertEquals(List.of(), node.warnings());
  }

  @Test
  void aFolderThatAnotherMemberUsesIsJudged() throws Exception {
    bench.leads = false;
    bench.etcd.leaderId = 2;
    bench.etcd.members = List.of(new Member(2, "n1", List.of(), List.of(), false));
    bench.name = "n2";
    node.start();
    write(5);

    assertTrue(node.warnings().get(0).contains("did not reach the store"));
  }
}
