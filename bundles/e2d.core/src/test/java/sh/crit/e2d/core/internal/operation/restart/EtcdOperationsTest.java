package sh.crit.e2d.core.internal.operation.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.BenchBinaryManager;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.operation.Operation.Kind;
import sh.crit.e2d.internal.operation.OperationView;

/** An etcd version is checked before anything is changed. The members run 3.5.33. */
class EtcdOperationsTest {
  private final OperationBench bench = new OperationBench();

  EtcdOperationsTest() {
    bench.running = true;
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
    bench.etcds.reading = Optional.of(cluster(voter(2), voter(1), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  private void assertRefused(String binary, String why) {
    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.UPGRADE, binary));
    assertTrue(e.getMessage().contains(why), e.getMessage());
    assertEquals(List.of(), bench.launches);
    assertEquals(List.of(), bench.binaryManager.replaced);
  }

  @Test
  void minorVersionNeedsConfirmation() throws Exception {
    bench.binaryManager.version = "3.6.17";

    OperationView plan = bench.plan(Kind.UPGRADE, "/new/etcd", false);

    assertFalse(plan.done());
    assertTrue(
        plan.effects().get(0).contains("only the whole cluster can go back to 3.5"),
        plan.effects().toString());
    assertEquals(
        "no backup is taken first, because snapshot.file is not configured",
        plan.effects().get(plan.effects().size() - 1));
    assertEquals(List.of(), bench.launches);
    assertTrue(bench.operation(Kind.UPGRADE, "/new/etcd").done());
    assertEquals(List.of("/new/etcd: by e2d upgrade"), bench.binaryManager.replaced);
    assertEquals(1, bench.launches.size());
  }

  @Test
  void backupDoesNotReplaceConfirmation() throws Exception {
    bench.preChangeBackup.configured = true;
    bench.binaryManager.version = "3.6.17";

    assertFalse(bench.plan(Kind.UPGRADE, "/new/etcd", false).done());

    assertEquals(0, bench.preChangeBackup.made);
    assertEquals(List.of(), bench.launches);
  }

  @Test
  void patchVersionNeedsNoConfirmation() throws Exception {
    bench.binaryManager.version = "3.5.34";

    assertTrue(bench.plan(Kind.UPGRADE, "", false).done());

    assertEquals(
        List.of(BenchBinaryManager.BINARY + ": by e2d upgrade"), bench.binaryManager.replaced);
  }

  @Test
  void refusesVersionsThatCannotRunTheData() {
    bench.binaryManager.version = "3.5.33";
    assertRefused("", "etcd 3.5.33 runs already");
    assertRefused("etcd", "is not absolute");
    bench.binaryManager.version = "3.7.0";
    assertRefused("", "one minor version at a time");
    bench.binaryManager.version = "3.4.23";
    assertRefused("", "etcd can be downgraded only from 3.6 on; to go back, set etcd.binary");
    assertEquals(List.of(), bench.etcds.downgrades);
  }

  @Test
  void downgradeConvertsAllDataFirst() throws Exception {
    bench.etcds.version = "3.7.4";
    bench.binaryManager.version = "3.6.17";
    List<String> plan = bench.plan(Kind.UPGRADE, "/old/etcd");
    assertTrue(
        plan.get(0).startsWith("the whole cluster is downgraded to etcd 3.6"), plan.toString());
    assertEquals(List.of(), bench.etcds.downgrades);

    List<String> done = bench.operation(Kind.UPGRADE, "/old/etcd").effects();

    assertEquals(List.of("3.6", ""), bench.etcds.downgrades, "nodes can join again");
    assertEquals(List.of("/old/etcd: by e2d upgrade"), bench.binaryManager.replaced);
    assertEquals("to be changed next: n2, n1, n3", done.get(done.size() - 1));
  }

  @Test
  void nothingIsRestartedWithoutConvertedData() {
    bench.etcds.version = "3.7.4";
    bench.binaryManager.version = "3.6.17";
    bench.etcds.converts = false;

    assertRefused("/old/etcd", "the data of n2, n1, n3 was not converted for etcd 3.6");

    assertEquals(List.of("3.6", ""), bench.etcds.downgrades);
  }

  @Test
  void restartRefusesAMinorUpgrade() {
    bench.binaryManager.version = "3.6.17";

    E2dException e = assertThrows(E2dException.class, () -> bench.operation(Kind.RESTART, ""));

    assertTrue(e.getMessage().endsWith("use e2d upgrade for that"), e.getMessage());
  }
}
