package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

class OtherHistoryTest {
  @TempDir Path dir;

  @Test
  void dataThatIsBackAfterARestoreIsReportedForADay() throws Exception {
    String words = "belong to different histories";
    Bench bench = new Bench(dir);
    String before = bench.backup(bench.node(), 100).id();
    bench.etcd.clusterId = 0xc2;
    bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + before + "\"}");
    BackupNode restored = bench.node();
    BackupView meanwhile = bench.backup(restored, 101);
    assertFalse(warns(restored, words), restored.warnings()::toString);

    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    bench.interval = Duration.ZERO;
    BackupNode back = bench.node();
    back.start();
    bench.timing.pass(Duration.ofSeconds(3));
    assertTrue(warns(back, words), back.warnings()::toString);
    assertEquals(meanwhile.id(), back.service().state().newest().id());

    bench.backup(back, 102);
    BackupNode restarted = bench.node();
    restarted.service().list();
    assertTrue(warns(restarted, "e2d restore " + meanwhile.id()), restarted.warnings()::toString);

    bench.timing.pass(Duration.ofHours(25));
    restarted.service().list();
    assertFalse(warns(restarted, words), restarted.warnings()::toString);
  }

  private static boolean warns(BackupNode node, String what) {
    return node.warnings().stream().anyMatch(warning -> warning.contains(what));
  }
}
