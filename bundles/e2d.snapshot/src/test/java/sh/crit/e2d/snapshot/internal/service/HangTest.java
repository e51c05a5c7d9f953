package sh.crit.e2d.snapshot.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.restore.BackupOffers;
import sh.crit.e2d.snapshot.internal.testing.Bench;

/** Making a backup hangs at each of its calls in turn, until its thread is interrupted. */
@Tag("long")
class HangTest {
  @TempDir Path dir;

  @Test
  void anInterruptEndsItAndDamagesNothing() throws Exception {
    boolean hung = true;
    int calls = 0;
    while (hung) {
      calls++;
      Bench bench = new Bench(dir.resolve("hang-" + calls));
      BackupView previous = bench.backup(bench.node(), 7);
      Map<String, String> before = bench.files();
      bench.faults.hangsAt = bench.faults.calls.size() + calls;
      hung = makeAndInterrupt(bench);
      if (hung) {
        String where = bench.faults.calls.get(bench.faults.hangsAt - 1);
        Map<String, String> after = bench.files();
        for (Map.Entry<String, String> file : before.entrySet()) {
          if (!file.getKey().endsWith("newest.json") && !file.getKey().equals(Bench.NEWEST)) {
            assertEquals(file.getValue(), after.get(file.getKey()), where);
          }
        }
        Optional<BackupView> newest = bench.node().service().list().stream().findFirst();
        assertTrue(newest.orElseThrow().revision() >= previous.revision(), where);
        assertFalse(newest.get().verified().isEmpty(), where);
        assertEquals(newest.get().id(), bench.node().offers().newest().orElseThrow().id(), where);
        long orphans =
            after.keySet().stream()
                .filter(f -> f.endsWith(".db"))
                .filter(f -> !after.containsKey(f.replaceAll("db$", "json")))
                .count();
        assertEquals(0, orphans, where);
        assertEquals(9, bench.backup(bench.node(), 9).revision(), where);
      }
    }
    assertTrue(calls > 15, "calls: " + calls);
  }

  /** Later backups, and the orders that begin with one, do not hang with it. */
  @Test
  void aHangingBackupDoesNotBlockLaterOnes() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = bench.node();
    bench.faults.hangsAt = 1;
    Thread first = new Thread(() -> assertThrows(E2dException.class, () -> bench.backup(node, 9)));
    first.start();
    assertTrue(bench.faults.hanging.await(1, TimeUnit.MINUTES));

    E2dException refused =
        assertThrows(
            E2dException.class,
            () -> node.service().safeguard(line -> bench.timing.pass(Duration.ofMinutes(6))));

    assertEquals(ErrorCode.REFUSED_FOR_NOW, refused.code());
    assertTrue(
        refused.getMessage().contains("running since 2026-11-23T10:01:00Z"), refused::getMessage);
    assertEquals(refused.getMessage(), node.service().state().problem());
    first.interrupt();
    first.join();
    assertEquals(9, bench.backup(node, 9).revision());
    assertEquals("", node.service().state().problem());
  }

  @Test
  void aHangingBackupIsGivenUpAndTheNextOneIsMade() throws Exception {
    Bench bench = new Bench(dir);
    bench.interval = Duration.ZERO;
    BackupNode node = bench.node();
    node.start();
    bench.faults.hangsAt = 1;
    FutureTask<Boolean> first =
        new FutureTask<>(() -> {
          assertThrows(E2dException.class, () -> node.service().make(false, line -> {}));
          return Thread.interrupted();
        });
    new Thread(first).start();
    assertTrue(bench.faults.hanging.await(1, TimeUnit.MINUTES));
    bench.timing.pass(Duration.ofMinutes(20));
    assertFalse(first.isDone());

    bench.timing.pass(Duration.ofMinutes(1));

    assertFalse(first.get(20, TimeUnit.SECONDS));
    String problem = node.service().state().problem();
    assertTrue(problem.contains("aborted after 20 min without progress"), problem);
    assertEquals(9, bench.backup(node, 9).revision());
    assertEquals("", node.service().state().problem());
  }

  /** Nodes that restore wait for each other as long as this number changes. */
  @Test
  void lookingForTheNewestBackupShowsProgressBeforeItEnds() throws Exception {
    Bench bench = new Bench(dir);
    bench.backup(bench.node(), 7);
    BackupOffers offers = bench.node().offers();
    List<Long> seen = new ArrayList<>();
    bench.faults.meanwhile = () -> seen.add(offers.progress());
    bench.faults.meanwhileAt = bench.faults.calls.size() + 2;

    assertTrue(offers.newest().isPresent());

    assertTrue(seen.get(0) > 0 && offers.progress() > seen.get(0), seen::toString);
  }

  /** An overdue backup is reported without another attempt. */
  @Test
  void anOverdueBackupIsAProblem() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = beforeItsFirstBackup(bench);
    bench.faults.hangsAt = bench.faults.calls.size() + 1;
    Thread schedule = new Thread(() -> bench.timing.pass(Duration.ofMinutes(1)));
    schedule.start();
    assertTrue(bench.faults.hanging.await(1, TimeUnit.MINUTES));
    assertEquals("", node.service().state().problem());

    bench.timing.pass(Duration.ofMinutes(16));

    assertEquals(
        bench.url() + ": a backup has been overdue for more than 3 intervals",
        node.service().state().problem());
    schedule.interrupt();
    schedule.join();
  }

  /** A large backup over a slow network takes longer than the interval, and nobody has to act. */
  @Test
  void aSlowBackupIsNotAProblem() throws Exception {
    Bench bench = new Bench(dir);
    BackupNode node = beforeItsFirstBackup(bench);
    List<String> problems = new ArrayList<>();
    bench.faults.meanwhile =
        () -> {
          bench.timing.pass(Duration.ofMinutes(3));
          problems.add(node.service().state().problem());
          problems.addAll(node.warnings());
          bench.faults.meanwhileAt = bench.faults.calls.size() + 1;
        };
    bench.faults.meanwhileAt = bench.faults.calls.size() + 1;

    bench.timing.pass(Duration.ofMinutes(1));

    assertTrue(problems.size() > 15, () -> problems.size() + " calls");
    assertEquals(Set.of(""), Set.copyOf(problems));
  }

  /** A node that has listed its store for the status, so that its next call is the backup's. */
  private static BackupNode beforeItsFirstBackup(Bench bench) throws Exception {
    BackupNode node = bench.node();
    node.start();
    bench.timing.pass(Duration.ofSeconds(3));
    return node;
  }

  /** Whether it has hung. */
  private static boolean makeAndInterrupt(Bench bench) throws Exception {
    bench.timing.pass(Duration.ofMinutes(1));
    bench.etcd.revision = 9;
    BackupNode node = bench.node();
    AtomicReference<Throwable> outcome = new AtomicReference<>();
    Thread thread =
        new Thread(() -> {
          try {
            node.service().make(false, line -> {});
          } catch (E2dException | RuntimeException | Error e) {
            outcome.set(e);
          } finally {
            bench.faults.hanging.countDown();
          }
        });
    thread.start();
    assertTrue(bench.faults.hanging.await(1, TimeUnit.MINUTES));
    boolean hung = bench.faults.calls.size() >= bench.faults.hangsAt;
    if (hung) {
      thread.interrupt();
    }
    thread.join(TimeUnit.MINUTES.toMillis(1));
    assertFalse(thread.isAlive());
    Throwable thrown = outcome.get();
    assertTrue(thrown == null || thrown instanceof E2dException, () -> "" + thrown);
    return hung;
  }
}
