package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** What a node says about backups while another one makes them. */
class FollowerWarningsTest {
  @TempDir Path dir;

  /** As without credentials: it could make no backup as the leader's, and restore none. */
  @Test
  void aStoreThatItCannotReadIsReported() throws Exception {
    Bench bench = new Bench(dir);
    bench.leads = false;
    bench.faults.failsAt = 1;
    bench.faults.forGood = true;
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));
    assertEquals(List.of("this node cannot read the backups: the store is gone"), node.warnings());

    bench.faults.forGood = false;
    bench.timing.pass(Duration.ofMinutes(6));
    assertEquals(List.of(), node.warnings());
  }

  @Test
  void theLeadersNodeSaysItOnce() throws Exception {
    Bench bench = new Bench(dir);
    bench.faults.failsAt = 1;
    bench.faults.forGood = true;
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));

    assertEquals(1, node.warnings().size(), node.warnings()::toString);
  }

  /** The next leader's node reports what is still wrong. */
  @Test
  void whatFailedWhileItLedIsForgotten() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));
    bench.faults.listsNothing = true;
    bench.etcd.revision++;
    bench.timing.pass(Duration.ofMinutes(6));
    assertTrue(node.warnings().toString().contains("does not list"), node.warnings()::toString);

    bench.leads = false;
    bench.faults.listsNothing = false;
    bench.timing.pass(Duration.ofMinutes(6));
    assertTrue(
        node.warnings().stream().noneMatch(w -> w.contains("does not list")),
        node.warnings()::toString);
  }
}
