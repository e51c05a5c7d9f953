package sh.crit.e2d.core.internal.operation.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.etcd.process.BinaryManager.Difference;
import sh.crit.e2d.internal.notice.Notice;

/** Configuration changes that need a restart of etcd are applied when it is this node's turn. */
class ConfigReconcilerTest {
  private final OperationBench bench = new OperationBench();

  ConfigReconcilerTest() {
    bench.running = true;
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
    bench.etcds.reading = Optional.of(cluster(voter(2), voter(1), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    bench.binaryManager.difference =
        new Difference(List.of("with --cert-file=/b"), List.of("a note"));
  }

  private static void assertWaits(ConfigReconciler reconciler, String what) {
    assertEquals(1, reconciler.waiting().size());
    assertTrue(
        reconciler.waiting().get(0).message().contains(what),
        reconciler.waiting().get(0).message());
  }

  private void configureNewVersion() {
    bench.binaryManager.version = "3.6.4";
    bench.binaryManager.difference =
        new Difference(List.of("etcd.binary: /b instead of /a"), List.of());
  }

  @Test
  void anotherSettingCausesNoUpgrade() {
    bench.binaryManager.version = "3.6.4";
    ConfigReconciler reconciler = bench.reconciler();

    reconciler.reconcile();

    assertEquals(List.of(), bench.stops);
    assertWaits(reconciler, "run e2d upgrade");
  }

  @Test
  void doesNothingWithoutAChange() {
    bench.binaryManager.difference = new Difference(List.of(), List.of("a note"));
    ConfigReconciler reconciler = bench.reconciler();

    reconciler.reconcile();

    assertEquals(List.of(), bench.launches);
    assertEquals(List.of(), reconciler.waiting());
    assertEquals(List.of("a note"), reconciler.notices());
  }

  @Test
  void reportsAnEtcdWithoutACopy() {
    bench.binaryManager.difference = new Difference(List.of(), List.of("its file was replaced"));
    bench.binaryManager.space = false;
    ConfigReconciler reconciler = bench.reconciler();

    reconciler.reconcile();

    assertEquals(List.of("its file was replaced", "no room for a copy"), reconciler.notices());
  }

  @Test
  void reportsWhatItWaitsForAndRetries() {
    bench.etcds.answering = Set.of(1L, 2L);
    ConfigReconciler reconciler = bench.reconciler();
    assertWaits(reconciler, "(with --cert-file=/b): will be checked shortly");

    reconciler.reconcile();

    assertWaits(reconciler, "(with --cert-file=/b): no answer from n3");
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    bench.scheduler.pass(Duration.ofSeconds(11));
    reconciler.reconcile();
    assertEquals(1, bench.launches.size());

    // Nothing is asked for any more, and no further look is needed to tell it.
    bench.binaryManager.difference = Difference.NONE;
    assertEquals(List.of(), reconciler.waiting());
    assertEquals(List.of(), reconciler.notices());
  }

  @Test
  void waitsUntilTheChangeIsOver() {
    bench.preChangeBackup.configured = true;
    configureNewVersion();
    ConfigReconciler reconciler = bench.reconciler();
    List<String> meanwhile = new ArrayList<>();
    bench.preChangeBackup.meanwhile =
        () -> {
          bench.binaryManager.difference = Difference.NONE;
          meanwhile.addAll(Notice.messages(reconciler.waiting()));
        };

    reconciler.reconcile();

    assertTrue(meanwhile.toString().contains(": in progress"), meanwhile.toString());
    assertEquals(List.of(), reconciler.waiting());
  }

  @Test
  void leaderRestartsLast() {
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    ConfigReconciler reconciler = bench.reconciler();

    reconciler.reconcile();

    assertWaits(reconciler, "the leader waits for the other members to restart first");
    assertEquals(List.of(), bench.launches);
    bench.scheduler.pass(Duration.ofSeconds(16));
    reconciler.reconcile();
    assertEquals(List.of(2L), bench.etcds.led);
    assertEquals(1, bench.launches.size());
  }

  @Test
  void newVersionIsNoPlainRestartWhileEtcdTellsNoStatus() {
    configureNewVersion();
    bench.etcds.answering = Set.of(2L, 3L);
    ConfigReconciler reconciler = bench.reconciler();

    reconciler.reconcile();

    assertEquals(List.of(), bench.stops);
    assertWaits(reconciler, "answer");
  }

  @Test
  void newVersionIsAnUpgradeAfterABackup() {
    bench.preChangeBackup.configured = true;
    configureNewVersion();

    bench.reconciler().reconcile();

    assertEquals(1, bench.preChangeBackup.made);
    assertEquals(1, bench.launches.size());
  }
}
