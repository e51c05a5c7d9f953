package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.faults.MemoryDir;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;

/** Making a backup fails at each of its calls in turn. */
@Tag("long")
class FaultTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  /**
   * After any failure, existing objects are unchanged, listed backups are complete, the newest one
   * is the previous or the new one, and the next attempt succeeds.
   */
  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void aFailureAtAnyCallLosesNothing(boolean forGood, boolean afterwards) throws Exception {
    int calls = callsOfOneMaking();
    assertTrue(calls > 15, () -> "only " + calls + " calls");
    Set<String> outcomes = new HashSet<>();
    for (int call = 1; call <= calls; call++) {
      outcomes.add(failsAt(call, forGood, afterwards));
    }
    assertTrue(outcomes.containsAll(Set.of("as before", "done")), outcomes::toString);
  }

  private int callsOfOneMaking() throws Exception {
    Bench bench = prepared("count");
    int before = bench.faults.calls.size();
    bench.backup(bench.node(), 9);
    return bench.faults.calls.size() - before;
  }

  private Bench prepared(String name) throws E2dException {
    Bench bench = new Bench(dir.resolve(name));
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    BackupNode node = bench.node();
    bench.backup(node, 7);
    bench.backup(node, 8);
    return bench;
  }

  private String failsAt(int call, boolean forGood, boolean afterwards) throws Exception {
    String name = call + "-" + forGood + "-" + afterwards;
    Bench bench = prepared(name);
    Map<String, String> before = bench.files();
    List<BackupView> listed = bench.node().service().list();
    BackupNode node = bench.node();
    int begun = bench.faults.calls.size();
    bench.faults.failsAt = begun + call;
    bench.faults.forGood = forGood;
    bench.faults.afterwards = afterwards;
    boolean failed = false;
    try {
      bench.backup(node, 9);
    } catch (E2dException e) {
      failed = true;
      assertEquals(1, e.getMessage().lines().count(), e.getMessage());
      assertEquals(e.getMessage(), node.service().state().problem());
    }
    bench.faults.failsAt = Integer.MAX_VALUE;
    String where = name + ": " + bench.faults.calls.get(begun + call - 1);

    Map<String, String> after = bench.files();
    List<BackupView> now = bench.node().service().list();
    assertTrue(now.containsAll(listed), where);
    assertTrue(now.size() <= listed.size() + 1, where);
    for (Map.Entry<String, String> file : before.entrySet()) {
      if (file.getKey().matches(".*\\.history/\\d.*")) {
        assertEquals(file.getValue(), after.get(file.getKey()), where);
      }
    }
    allListedAreWhole(bench, now, where);
    newestIsOneOfThem(after, before, where);
    String outcome = outcome(before, after, listed, now);
    // The failure to publish is only a warning, because the backup is complete.
    assertTrue(failed || !outcome.equals("as before"), where);
    recovers(bench, where);
    return outcome;
  }

  private void allListedAreWhole(Bench bench, List<BackupView> listed, String where)
      throws E2dException, IOException {
    for (BackupView backup : listed) {
      Path to = dir.resolve("back");
      BackupNode fresh = bench.node();
      Backups.Fetched fetched = fresh.offers().fetch(backup.id(), to);
      byte[] expected =
          FakeEtcd.database(bench.etcd.clusterId, backup.revision(), bench.etcd.pages);
      byte[] found = Files.readAllBytes(to);
      assertEquals(expected.length + 32, fetched.bytes(), where);
      assertTrue(java.util.Arrays.equals(expected, 0, expected.length, found, 0, expected.length));
      assertFalse(backup.verified().isEmpty(), where);
      Files.delete(to);
    }
  }

  private static void newestIsOneOfThem(
      Map<String, String> after, Map<String, String> before, String where) {
    String newest = after.get(Bench.NEWEST);
    boolean previous = before.get(Bench.NEWEST).equals(newest);
    boolean fresh =
        after.entrySet().stream()
            .anyMatch(f ->
                f.getKey().contains("-9-")
                    && f.getKey().endsWith(".db.enc")
                    && f.getValue().equals(newest));
    assertTrue(previous || fresh, where);
  }

  private static String outcome(
      Map<String, String> before,
      Map<String, String> after,
      List<BackupView> listed,
      List<BackupView> now) {
    if (now.size() == listed.size()) {
      assertEquals(before.get(Bench.NEWEST), after.get(Bench.NEWEST));
      return "as before";
    }
    return after.get(Bench.NEWEST).equals(before.get(Bench.NEWEST)) ? "in the history" : "done";
  }

  /** The next attempt succeeds, and a day later no remains of the failed one exist. */
  private static void recovers(Bench bench, String where) throws Exception {
    BackupNode node = bench.node();
    BackupView made = bench.backup(node, 9);
    Map<String, String> files = bench.files();
    assertEquals(9, made.revision(), where);
    assertEquals(
        files.get(Bench.NEWEST), files.get(Bench.NEWEST + ".history/" + made.id() + ".db.enc"));
    assertEquals(made.id(), node.offers().newest().orElseThrow().id(), where);
    bench.timing.pass(Duration.ofDays(2));
    ageAll(bench.history(), bench);
    node.service().prune(false);
    Set<String> ids =
        bench.node().service().list().stream().map(BackupView::id).collect(Collectors.toSet());
    for (String file : bench.files().keySet()) {
      if (file.contains(".db")) {
        String id = file.replaceAll(".*/", "").replaceAll("\\.db.*", "");
        assertTrue(ids.contains(id), where + " leaves " + file);
      }
    }
  }

  /** The directory uses the machine's clock, not the test's. */
  private static void ageAll(Path history, Bench bench) {
    try (java.util.stream.Stream<Path> all = Files.list(history)) {
      for (Path file : all.toList()) {
        Files.setLastModifiedTime(
            file,
            java.nio.file.attribute.FileTime.from(
                bench.timing.instant().minus(Duration.ofDays(2))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void anEtcdThatBreaksOffLeavesNothing() throws Exception {
    Bench bench = prepared("broken");
    Map<String, String> before = bench.files();
    for (int bytes : new int[] {0, 1, 5000, 8 * 4096, 8 * 4096 + 31}) {
      bench.etcd.breaksAfter = bytes;
      BackupNode node = bench.node();
      E2dException thrown = assertThrows(E2dException.class, () -> bench.backup(node, 9));
      assertTrue(thrown.getMessage().contains("connection reset"), thrown.getMessage());
      assertEquals(before, bench.files());
    }
  }

  /** The store reports no error, but alters data: only reading back notices that. */
  @Test
  void aStoreThatAltersDataIsNoticed() throws Exception {
    Bench bench = prepared("lies");
    Map<String, String> before = bench.files();
    bench.form = BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.NONE);
    bench.faults.lies = ".db";
    BackupNode node = bench.node();

    E2dException thrown = assertThrows(E2dException.class, () -> bench.backup(node, 9));

    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.code());
    assertEquals(before, bench.files());
  }
}
