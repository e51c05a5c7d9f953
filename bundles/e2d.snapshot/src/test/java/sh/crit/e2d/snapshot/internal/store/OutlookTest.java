package sh.crit.e2d.snapshot.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.catalog.RestorePace;
import sh.crit.e2d.snapshot.internal.catalog.RestoreSize;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/** How long a restore would take, and what the store has been asked for. */
class OutlookTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupNode node;
  private BackupView made;

  @BeforeEach
  void backUp() throws E2dException {
    bench = new Bench(dir);
    node = bench.node();
    made = bench.backup(node, 7);
  }

  private BackupOutlook outlook(BackupNode of) {
    var _ = of.service().outlook(Duration.ZERO, Duration.ZERO);
    bench.timing.pass(Duration.ZERO);
    return of.service().outlook(Duration.ofDays(1), Duration.ZERO);
  }

  @Test
  void aStoreThatHasNotAnsweredIsNotWaitedFor() {
    assertEquals(
        BackupOutlook.UNKNOWN, node.service().outlook(Duration.ZERO, Duration.ofMillis(1)));
  }

  @Test
  void aRestoreTestOutlivesItsBackupAndIsKnownToOtherNodes() throws Exception {
    assertEquals("", outlook(node).restorable().orElseThrow().testTime());
    String tested = node.service().testRestore("", line -> {}).backup().drilled();
    bench.backup(node, 8);
    Files.delete(bench.history(made.id(), ".json"));

    BackupOutlook.Restorable stored = outlook(bench.node()).restorable().orElseThrow();
    assertEquals(tested, stored.testTime());
    assertEquals("", stored.fromTime());
  }

  @Test
  void damagedFiguresCountAsNone() throws Exception {
    for (String text : List.of("", "{}", "[1", "{\"time\": \"2026-01-01T00:00:00Z\"}")) {
      Files.writeString(bench.history("pace", ".json"), text);
      Files.writeString(new NodeFiles(bench.temporary).storeTraffic(), text);
      BackupOutlook outlook = outlook(bench.node());
      assertEquals("", outlook.restorable().orElseThrow().testTime(), text);
      assertEquals(0, outlook.traffic().orElseThrow().uploaded(), text);
    }
  }

  @Test
  void theTestIsScaledToThePresentSize() {
    RestoreSize then = new RestoreSize(1L << 30, 100, 1L << 29, 500_000);
    RestorePace pace = new RestorePace(made.time(), then, 20_000, 30_000, 10_000);
    assertEquals(Duration.ofSeconds(60), pace.untilServing(then));
    RestoreSize twice = new RestoreSize(2L << 30, 200, 1L << 30, 1_000_000);
    assertEquals(120, (double) pace.untilServing(twice).toSeconds(), 10);
    assertTrue(pace.untilServing(then.first(0)).toSeconds() < 30);
  }

  @Test
  void trafficSurvivesARestartAndIsForgottenAfterADay() {
    BackupOutlook.Traffic before = node.traffic().total();
    assertTrue(
        before.uploaded() > made.storedSize() && before.uploaded() < 2 * made.storedSize(),
        before.toString());
    assertTrue(
        before.downloaded() >= made.storedSize() && before.requests() > 0, before.toString());
    assertEquals(ManualTiming.BEGIN.toString(), before.sinceTime());
    node.close();

    bench.timing.pass(Duration.ofHours(23));
    BackupNode restarted = bench.node();
    assertEquals(before, restarted.traffic().total());
    bench.timing.pass(Duration.ofHours(1));
    assertEquals(
        new BackupOutlook.Traffic(0, 0, 0, "", List.of("n1"), List.of()),
        restarted.traffic().total());
  }

  @Test
  void anyNodeTellsTheSumAndWhoIsMissing() {
    ClusterTraffic other = bench.node().traffic();
    other.include(() -> Map.of("n2", node.traffic().answer(), "n3", "", "n4", "{}"));
    assertEquals(node.traffic().total().uploaded(), other.total().uploaded());
    assertEquals(List.of("n1", "n2"), other.total().nodes());
    assertEquals(List.of("n3", "n4"), other.total().missing());
  }

  @Test
  void theNewestBackupIsAsFreshAsTheOutlook() {
    BackupNode other = bench.node();
    assertTrue(outlook(other).restorable().isPresent());
    assertEquals(made, other.service().state().newest());
  }
}
