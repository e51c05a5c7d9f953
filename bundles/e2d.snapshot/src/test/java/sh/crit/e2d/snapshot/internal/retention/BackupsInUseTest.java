package sh.crit.e2d.snapshot.internal.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Retention would delete two backups, and another process than the leader's uses the older one. */
class BackupsInUseTest {
  @TempDir Path dir;
  private Bench bench;
  private BackupNode leader;
  private BackupNode other;
  private String oldest;

  @BeforeEach
  void make() throws Exception {
    bench = new Bench(dir);
    leader = bench.node();
    other = bench.node();
    oldest = bench.backup(leader, 10).id();
    for (int revision = 11; revision < 15; revision++) {
      bench.backup(leader, revision);
    }
    bench.timing.pass(Duration.ofHours(2));
  }

  private static List<Long> pruned(BackupNode by) {
    try {
      return by.service().prune(false).stream().map(BackupView::revision).toList();
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  private List<String> holds() throws Exception {
    return bench.files().keySet().stream().filter(name -> name.contains("/hold.")).toList();
  }

  private void read(String command, Consumer<String> progress) throws E2dException {
    Path to = dir.resolve("to");
    switch (command) {
      case "restore" -> other.service().unpack(oldest, null, to, progress);
      case "copy" -> other.service().copy(oldest, to.toUri().toString(), progress);
      default -> other.service().testRestore(oldest, progress);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "copy", "drill"})
  void itStaysForAsLongAsItIsRead(String command) throws Exception {
    List<Long> meanwhile = new ArrayList<>();
    read(
        command,
        line -> {
          bench.timing.pass(Duration.ofHours(1));
          meanwhile.addAll(pruned(leader));
        });

    assertEquals(List.of(11L), meanwhile);
    assertEquals(List.of(), holds());
    assertEquals(List.of(10L), pruned(leader));
  }

  @Test
  void allStayWhileTheHistoryIsRead() throws Exception {
    try (StoredHistory.Reading history = other.history().own(bench.etcd.clusterId, 0)) {
      assertEquals(5, history.backups().size());
      assertEquals(List.of(), leader.service().prune(true));
      assertEquals(List.of(), pruned(leader));
    }
    assertEquals(List.of(11L, 10L), pruned(leader));
  }

  @Test
  void aHoldEndsWhenItsHolderIsNoLongerSeenOf() throws Exception {
    Bench killed = new Bench(dir);
    killed.timing.pass(bench.timing.elapsed());
    assertEquals(5, killed.node().history().own(bench.etcd.clusterId, 0).backups().size());

    bench.timing.pass(Duration.ofMinutes(29));
    assertEquals(List.of(), pruned(leader));
    bench.timing.pass(Duration.ofMinutes(2));
    assertEquals(List.of(11L, 10L), pruned(leader));
    assertEquals(List.of(), holds());
  }

  @Test
  void aClockThatIsYearsAheadHoldsNothingForYears() throws Exception {
    bench.timing.set(Duration.ofDays(1000));
    other.service().find(oldest, null);
    bench.timing.set(Duration.ZERO);

    assertEquals(List.of(11L, 10L), pruned(leader));
  }

  @Test
  void theReadinessProbeHoldsForAllNodes() throws Exception {
    other.offers().probe(oldest, dir.resolve("to"));

    assertEquals(List.of(11L), pruned(leader));
  }

  @Test
  void aStoreThatCanOnlyBeReadServesAndTheHolderStillKnows() throws Exception {
    bench.faults.readOnly = true;
    other.service().find(oldest, null);
    other.offers().fetch(other.offers().newest().orElseThrow().id(), dir.resolve("fetched"));
    assertTrue(Files.exists(dir.resolve("fetched")));
    read("restore", line -> {});

    bench.faults.readOnly = false;
    assertEquals(List.of(11L), pruned(other));
  }

  /** A store that looks used keeps a new cluster from being bootstrapped. */
  @Test
  void nothingIsWrittenToAnEmptyStore() throws Exception {
    Bench empty = new Bench(dir.resolve("empty"));

    assertThrows(
        E2dException.class,
        () -> empty.node().service().export("", "", dir.resolve("to"), line -> {}));

    assertEquals(Map.of(), empty.files());
    assertFalse(Files.exists(empty.history()));
  }
}
