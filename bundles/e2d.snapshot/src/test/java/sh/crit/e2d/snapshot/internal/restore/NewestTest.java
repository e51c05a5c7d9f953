package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Which backup a restore uses when several clusters store backups. */
class NewestTest {
  @TempDir Path dir;

  @Test
  void anUnchangedRevisionIsNotStoredAgain() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 7);
    Map<String, String> before = bench.files();

    bench.timing.pass(Duration.ofDays(2));
    BackupNode node = bench.node();
    BackupView second = bench.backup(node, 7);

    assertEquals(first, second);
    assertEquals(first.time(), node.service().state().provenTime());
    assertEquals(bench.timing.instant().toString(), node.service().state().currentTime());
    assertEquals(before, bench.files());
    assertEquals(8, bench.backup(bench.node(), 8).revision());
  }

  /**
   * Otherwise an alert would fire for a node that is no longer the leader's, or too late for a slow
   * store.
   */
  @Test
  void aBackupIsAsOldAsTheFirstChangeItLacks() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode previous = bench.node();
    bench.backup(previous, 7);
    Instant asked = bench.timing.instant();

    previous.service().make(false, line -> bench.timing.pass(Duration.ofHours(1)));
    assertEquals(asked.toString(), previous.service().state().currentTime());

    BackupView next = bench.backup(bench.node(), 8);
    previous.service().list();
    assertEquals(next.time(), previous.service().state().currentTime());
  }

  @Test
  void thePublishedCopyEqualsTheBackup() throws Exception {
    Bench bench = new Bench(dir);
    for (long revision = 7; revision < 10; revision++) {
      BackupView made = bench.backup(bench.node(), revision);
      assertArrayEquals(
          Files.readAllBytes(bench.history(made.id(), ".db")), Files.readAllBytes(bench.newest()));
    }
    List<BackupView> list = bench.node().service().list();
    assertEquals(List.of(9L, 8L, 7L), list.stream().map(BackupView::revision).toList());
    BackupView view = list.get(0);
    assertEquals("c1", view.clusterId());
    assertEquals("3.5.30", view.etcdVersion());
    assertEquals(8 * 4096, view.size());
    assertEquals(8 * 4096 + 32, view.storedSize());
    assertEquals("none", view.compression());
    assertEquals(view.verified(), view.time());
  }

  @Test
  void aMissingPublishedCopyIsReplaced() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 8);
    Files.delete(bench.newest());

    assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
    bench.node().service().make(false, line -> {});

    assertArrayEquals(
        Files.readAllBytes(bench.history(made.id(), ".db")), Files.readAllBytes(bench.newest()));
  }

  @Test
  void theNewestIsKnownAfterItsFolderWasMoved() throws Exception {
    Bench bench = new Bench(dir);
    BackupView made = bench.backup(bench.node(), 8);
    Path copy = Files.copy(bench.newest(), dir.resolve("copy"));
    Files.delete(bench.newest());
    Files.move(copy, bench.newest());

    assertEquals(made.id(), bench.node().offers().newest().orElseThrow().id());
    assertEquals(9, bench.backup(bench.node(), 9).revision());
    Files.delete(bench.history().resolve("newest.json"));
    assertEquals(10, bench.backup(bench.node(), 10).revision());
    Files.writeString(bench.history().resolve("newest.json"), "{{");
    assertEquals(11, bench.backup(bench.node(), 11).revision());
  }

  private static String newest(Bench bench) throws Exception {
    return bench.node().offers().newest().orElseThrow().id();
  }

  private static void restoredFrom(Bench bench, String backup, String more) {
    bench.etcd.clusterId++;
    bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + backup + "\"" + more + "}");
  }

  private static boolean warns(BackupNode node, String what) {
    return node.warnings().stream().anyMatch(warning -> warning.contains(what));
  }

  @Test
  void anotherClusterIsBackedUpBesideUntilItIsOrderedToTakeOver() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 100);
    byte[] published = Files.readAllBytes(bench.newest());
    bench.etcd.clusterId = 0xc2;
    BackupNode node = bench.node();
    assertEquals(3, bench.backup(node, 3).revision());
    assertEquals(200, bench.backup(node, 200).revision());

    assertEquals(first.id(), newest(bench));
    assertArrayEquals(published, Files.readAllBytes(bench.newest()));
    assertTrue(warns(node, "are marked as diverged"), node.warnings()::toString);

    BackupView ordered = node.service().make(true, line -> {});
    assertEquals(ordered.id(), newest(bench));
    assertEquals(bench.backup(bench.node(), 201).id(), newest(bench));
    assertEquals(5, bench.node().service().list().size());
  }

  @Test
  void aTimeRefersToTheClusterThatRuns() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 100);
    bench.etcd.clusterId = 0xc2;
    BackupNode node = bench.node();
    BackupView own = bench.backup(node, 3);
    bench.etcd.clusterId = 0xc1;
    bench.backup(bench.node(), 101);
    bench.etcd.clusterId = 0xc2;

    assertEquals(own.id(), node.service().find("", bench.timing.instant()).base().id());
  }

  /** The owner may be waiting for its restore. */
  @Test
  void anotherClusterDoesNotTakeOverHoweverLongTheOwnerIsUnresponsive() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 100);
    bench.etcd.clusterId = 0xc2;
    bench.backup(bench.node(), 3);
    bench.timing.pass(Duration.ofHours(23));
    bench.backup(bench.node(), 4);
    assertEquals(first.id(), newest(bench));
    bench.timing.pass(Duration.ofHours(2));
    bench.backup(bench.node(), 5);
    assertEquals(first.id(), newest(bench));
  }

  /** An unchanged cluster needs no new backups, except to show that it still exists. */
  @Test
  void anUnchangedClusterDoesNotCountAsGone() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 100);
    bench.etcd.clusterId = 0xc2;
    bench.backup(bench.node(), 3);
    for (int i = 0; i < 4; i++) {
      bench.timing.pass(Duration.ofHours(13));
      bench.etcd.clusterId = 0xc1;
      String idle = bench.backup(bench.node(), 100).id();
      bench.etcd.clusterId = 0xc2;
      bench.backup(bench.node(), 4 + i);
      assertEquals(idle, newest(bench));
    }
  }

  @Test
  void aClusterThatWasRestoredFromHereTakesOver() throws Exception {
    Bench bench = new Bench(dir);
    BackupView old = bench.backup(bench.node(), 100);
    BackupView last = bench.backup(bench.node(), 120);
    restoredFrom(bench, last.id(), "");
    BackupView next = bench.backup(bench.node(), 50);
    assertEquals(next.id(), newest(bench), "from the newest");
    restoredFrom(bench, old.id(), ",\"instead\":\"c2\"");
    assertEquals(bench.backup(bench.node(), 40).id(), newest(bench), "replaced by order");
    restoredFrom(bench, old.id(), ",\"time\":\"" + bench.timing.instant() + "\"");
    assertEquals(
        bench.backup(bench.node(), 30).id(), newest(bench) + "", "the newer ones were unusable");
  }

  /** A copy of production that is started for a test must not replace it. */
  @Test
  void aClusterKeepsItsStoreWhenACopyOfItWasRestored() throws Exception {
    Bench bench = new Bench(dir);
    BackupView last = bench.backup(bench.node(), 100);
    restoredFrom(bench, last.id(), ",\"time\":\"" + bench.timing.instant() + "\"");
    bench.backup(bench.node(), 101);
    String marker = bench.etcd.keys.remove("/_e2d/snapshot");
    bench.etcd.clusterId = 0xc1;
    BackupView alive = bench.backup(bench.node(), 102);
    assertEquals(alive.id(), newest(bench));
    bench.etcd.clusterId = 0xc2;
    bench.etcd.keys.put("/_e2d/snapshot", marker);
    bench.backup(bench.node(), 900);
    assertEquals(alive.id(), newest(bench));
  }

  /** Until then, a restore would bring back the test cluster. */
  @Test
  void aClusterTakesTheStoreBackSoonFromItsCopy() throws Exception {
    Bench bench = new Bench(dir);
    bench.interval = Duration.ofHours(6);
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));
    restoredFrom(bench, newest(bench), ",\"time\":\"" + bench.timing.instant() + "\"");
    BackupView copy = bench.backup(bench.node(), 101);
    assertEquals(copy.id(), newest(bench));
    int stored = node.service().list().size();

    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    bench.settle(node, Participant.Role.SERVING);
    bench.timing.pass(Duration.ofMinutes(1));
    assertNotEquals(copy.id(), newest(bench));
    assertEquals(stored + 1, node.service().list().size(), "once");
    bench.timing.pass(Duration.ofHours(1));
    assertEquals(stored + 1, node.service().list().size());
  }

  @Test
  void aClusterTakesTheStoreBackFromACopyOfItsCopy() throws Exception {
    Bench bench = new Bench(dir);
    bench.interval = Duration.ofHours(6);
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofMinutes(2));
    restoredFrom(bench, newest(bench), "");
    restoredFrom(bench, bench.backup(bench.node(), 101).id(), "");
    BackupView copy = bench.backup(bench.node(), 102);

    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    bench.settle(node, Participant.Role.SERVING);
    bench.timing.pass(Duration.ofMinutes(1));
    assertNotEquals(copy.id(), newest(bench));
  }

  @Test
  void aClusterTakesAnEmptiedStoreBackFromItsCopy() throws Exception {
    Bench bench = new Bench(dir);
    String lost = bench.backup(bench.node(), 100).id();
    FileTree.delete(bench.history());
    Files.delete(bench.newest());
    restoredFrom(bench, lost, ",\"cluster\":\"c1\"");
    bench.backup(bench.node(), 900);

    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    assertEquals(bench.backup(bench.node(), 101).id(), newest(bench));
  }

  /** Neither changes, so both are at a revision that the restored backup has. */
  @ParameterizedTest
  @ValueSource(ints = {1, 15})
  void anIdleClusterAndItsCopyDoNotTakeTurns(int minutes) throws Exception {
    Bench bench = new Bench(dir);
    BackupView last = bench.backup(bench.node(), 100);
    restoredFrom(bench, last.id() + "@100", ",\"time\":\"" + bench.timing.instant() + "\"");
    bench.backup(bench.node(), 100);
    String marker = bench.etcd.keys.remove("/_e2d/snapshot");
    bench.etcd.clusterId = 0xc1;
    bench.timing.pass(Duration.ofMinutes(minutes));
    BackupView alive = bench.backup(bench.node(), 100);
    bench.etcd.clusterId = 0xc2;
    bench.etcd.keys.put("/_e2d/snapshot", marker);
    BackupNode copy = bench.node();
    bench.backup(copy, 100);
    bench.backup(copy, 100);
    assertEquals(alive.id(), newest(bench));
    assertTrue(warns(copy, "are marked as diverged"), copy.warnings()::toString);
    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    assertEquals(alive.id(), bench.backup(bench.node(), 100).id());
  }

  @Test
  void aClusterOfWhichACopyOfACopyWasRestoredStaysToo() throws Exception {
    Bench bench = new Bench(dir);
    restoredFrom(bench, bench.backup(bench.node(), 100).id(), "");
    restoredFrom(bench, bench.backup(bench.node(), 101).id(), "");
    bench.backup(bench.node(), 102);
    bench.etcd.keys.clear();
    bench.etcd.clusterId = 0xc1;
    assertEquals(bench.backup(bench.node(), 103).id(), newest(bench));
  }

  /** According to its clock, the previous cluster made its last backup after the restore. */
  @Test
  void aClockThatWasAheadPreventsNoFailover() throws Exception {
    Bench bench = new Bench(dir);
    bench.timing.set(Duration.ofDays(700));
    BackupView last = bench.backup(bench.node(), 100);
    bench.timing.set(Duration.ZERO);
    restoredFrom(bench, last.id(), ",\"time\":\"" + bench.timing.instant() + "\"");
    assertEquals(bench.backup(bench.node(), 50).id(), newest(bench));
  }

  @Test
  void aClusterRestoredFromElsewhereDoesNotTakeOver() throws Exception {
    Bench bench = new Bench(dir);
    BackupView first = bench.backup(bench.node(), 100);
    bench.etcd.clusterId = 0xc2;
    for (String value :
        List.of(
            "{\"backup\":\"20260101T000000Z-5-00000001\",\"time\":\"2026-11-01T00:00:00Z\"}",
            "{\"backup\":\"newest\",\"revision\":5}",
            "{\"revision\":5}",
            "null",
            "restored")) {
      bench.etcd.keys.put("/_e2d/snapshot", value);
      bench.backup(bench.node(), 200);
      assertEquals(first.id(), newest(bench), value);
    }
  }

  private static void forgetTimelines(Bench bench) throws Exception {
    try (Stream<Path> files = Files.list(bench.history())) {
      for (Path file : files.filter(f -> f.toString().matches(".*-[0-9a-f]{8}\\.json")).toList()) {
        Files.writeString(file, Sidecars.withoutTimeline(Files.readString(file)));
      }
    }
  }

  /** Makes the store look like one from before timelines existed. */
  @Test
  void ofBackupsWithoutTimelinesThePublishedOneCounts() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 500);
    restoredFrom(bench, newest(bench), "");
    bench.backup(bench.node(), 100);
    BackupView last = bench.backup(bench.node(), 110);
    forgetTimelines(bench);
    assertEquals(3, bench.node().service().list().size());
    assertEquals(last.id(), newest(bench));
    BackupView next = bench.backup(bench.node(), 111);
    assertEquals(next.id(), newest(bench));
    Files.delete(bench.newest());
    assertEquals(next.id(), newest(bench));
  }

  /** The cluster had gone back from revision 500, and only the published copy shows that. */
  @Test
  void anAbandonedHistoryWithoutTimelinesStaysAbandoned() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 500);
    bench.etcd.term++;
    bench.etcd.line = 1;
    bench.etcd.revision = 100;
    bench.timing.pass(Duration.ofMinutes(1));
    BackupView current = bench.node().service().make(true, line -> {});
    forgetTimelines(bench);
    assertEquals(current.id(), newest(bench));
    assertEquals(bench.backup(bench.node(), 101).id(), newest(bench));
  }

  /** The state after some days with an earlier version. */
  @Test
  void backupsOfAnEarlierVersionContinueWithATimeline() throws Exception {
    Bench bench = new Bench(dir);
    restoredFrom(bench, bench.backup(bench.node(), 500).id(), "");
    bench.backup(bench.node(), 100);
    BackupView later = bench.backup(bench.node(), 110);
    Path sidecar = bench.history(later.id(), ".json");
    Files.writeString(sidecar, Sidecars.withoutTimeline(Files.readString(sidecar)));
    assertEquals(later.id(), newest(bench));
    assertEquals(bench.backup(bench.node(), 111).id(), newest(bench));
  }
}
