package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.FakeEtcd;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/** Another program writes to the store at each call of a backup in turn. */
@Tag("long")
class RaceTest {
  private static final int NODES = 4;

  @TempDir Path dir;

  /** The other program's action. */
  private interface Rival {
    void act(Bench other) throws Exception;
  }

  /** The condition that must hold afterwards. */
  private interface Outcome {
    void check(Bench bench, E2dException failure, String where) throws Exception;
  }

  /** With a quorum, no member lacks what another one has already stored. */
  private boolean quorum = true;

  private void atEachCall(long revision, Rival rival, Outcome outcome) throws Exception {
    boolean reached = true;
    for (int call = 1; reached; call++) {
      Path place = dir.resolve("race-" + call);
      ManualTiming timing = new ManualTiming();
      Bench bench = new Bench(place, timing);
      Bench other = new Bench(place, timing);
      other.seed = 1000;
      bench.backup(bench.node(), 7);
      bench.etcd.quorum = quorum;
      other.etcd.quorum = quorum;
      int begun = bench.faults.calls.size();
      bench.faults.meanwhileAt = begun + call;
      bench.faults.meanwhile = () -> run(rival, other);
      E2dException failure = null;
      try {
        bench.backup(bench.node(), revision);
      } catch (E2dException e) {
        failure = e;
      }
      int made = bench.faults.calls.size() - begun;
      reached = made >= call;
      if (reached) {
        outcome.check(bench, failure, bench.faults.calls.get(begun + call - 1));
      }
      assertTrue(reached || call > 15, "calls: " + made);
    }
  }

  private static void run(Rival rival, Bench other) {
    try {
      rival.act(other);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static BackupView newest(Bench bench) throws Exception {
    String id = bench.node().offers().newest().orElseThrow().id();
    BackupView newest =
        bench.node().service().list().stream()
            .filter(b -> b.id().equals(id))
            .findFirst()
            .orElseThrow();
    assertArrayEquals(
        Files.readAllBytes(bench.history(id, ".db")), Files.readAllBytes(bench.newest()));
    return newest;
  }

  /** A scheduled backup may end after one that was ordered while it was made. */
  @Test
  void ofBackupsMadeAtOnceTheHighestRevisionIsTheStateAtATime() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode other = bench.node();
    List<BackupView> made = new ArrayList<>();
    bench.faults.meanwhileAt = 5; // after it has looked for others, twice in an empty store
    bench.faults.meanwhile =
        () -> {
          made.add(assertDoesNotThrow(() -> bench.backup(other, 8)));
          bench.timing.pass(Duration.ofMillis(75));
        };
    made.add(bench.backup(bench.node(), 7));
    assertEquals(List.of(8L, 7L), made.stream().map(BackupView::revision).toList());

    Instant after = bench.timing.instant();
    assertEquals(made.get(0).id(), bench.node().service().find("", after).id());
  }

  @Test
  void theLaterOneOfTwoNodesIsTheNewest() throws Exception {
    quorum = false;
    atEachCall(
        9,
        other -> {
          other.etcd.revision = 8;
          try {
            other.node().service().make(false, line -> {});
          } catch (E2dException e) {
            assertTrue(e.getMessage().contains("revision 9"), "it came too late");
          }
        },
        (bench, failure, where) -> {
          assertEquals(null, failure, where);
          assertEquals(9, newest(bench).revision(), where);
        });
  }

  @Test
  void anEarlierRevisionDoesNotReplaceALaterOne() throws Exception {
    quorum = false;
    atEachCall(
        9,
        other -> {
          other.etcd.revision = 10;
          other.node().service().make(false, line -> {});
        },
        (bench, failure, where) -> {
          assertEquals(10, newest(bench).revision(), where);
          boolean told = failure == null || failure.code() == ErrorCode.PRECONDITION_FAILED;
          assertTrue(told, where);
          assertEquals(10, newest(bench).revision(), where);
        });
  }

  @Test
  void anotherClustersBackupStaysTheNewest() throws Exception {
    atEachCall(
        9,
        other -> {
          other.etcd.clusterId = 0xc2;
          other.etcd.revision = 3;
          other.node().service().make(true, line -> {});
        },
        (bench, failure, where) -> {
          assertEquals(null, failure, where);
          assertEquals("c2", newest(bench).clusterId(), where);
          assertEquals(3, bench.node().service().list().size(), where);
        });
  }

  @Test
  void anotherProgramsObjectIsNotLost() throws Exception {
    byte[] foreign = FakeEtcd.database(0xc0, 50, 9);
    atEachCall(
        9,
        other -> Files.write(other.newest(), foreign),
        (bench, failure, where) -> {
          assertArrayEquals(foreign, Files.readAllBytes(bench.newest()), where);
          assertEquals(9, bench.node().offers().newest().orElseThrow().revision(), where);
        });
  }

  /**
   * With real threads: no completed backup is lost, whatever their order. All have one revision,
   * because a member that stays behind a stored backup has been rolled back.
   */
  @Test
  void severalNodesAtOnce() throws Exception {
    ManualTiming timing = new ManualTiming();
    ExecutorService threads = Executors.newFixedThreadPool(NODES);
    try {
      for (int round = 1; round <= 10; round++) {
        CountDownLatch ready = new CountDownLatch(NODES);
        List<Future<BackupView>> results = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
          Bench bench = new Bench(dir.resolve("several"), timing);
          bench.seed = 100L * round + 10L * i;
          bench.etcd.revision = 10L * round;
          results.add(
              threads.submit(() -> {
                ready.countDown();
                assertTrue(ready.await(1, TimeUnit.MINUTES));
                return bench.node().service().make(false, line -> {});
              }));
        }
        List<BackupView> made = made(results);
        assertFalse(made.isEmpty());
        timing.pass(Duration.ofSeconds(5));
        Bench after = new Bench(dir.resolve("several"), timing);
        after.seed = 5000L + round;
        assertTrue(after.node().service().list().containsAll(made));
        after.etcd.revision = 10L * round + 1;
        after.node().service().make(false, line -> {});
        assertEquals(10L * round + 1, newest(after).revision());
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** A backup that came too late or conflicted with another one fails with a clear message. */
  private static List<BackupView> made(List<Future<BackupView>> results) throws Exception {
    List<BackupView> made = new ArrayList<>();
    for (Future<BackupView> result : results) {
      try {
        made.add(result.get(1, TimeUnit.MINUTES));
      } catch (ExecutionException e) {
        assertInstanceOf(E2dException.class, e.getCause());
      }
    }
    return made;
  }
}
