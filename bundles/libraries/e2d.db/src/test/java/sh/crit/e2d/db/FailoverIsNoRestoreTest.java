package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.testing.RealCluster;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Concurrent calls and members that catch up must not look like a restore. */
@Tag("long")
class FailoverIsNoRestoreTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ROWS_PER_ROUND = 100;

  record Entry(@Id int id) {}

  @Test
  void aWatchIsNotResetWhileLeadersFail(@TempDir Path dir) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(8);
    try (RealCluster cluster = new RealCluster(dir);
        E2db db = E2db.connect(cluster.config())) {
      E2dbTable<Entry> entries = db.table(Entry.class);
      AtomicInteger ids = new AtomicInteger();
      Callable<Boolean> work =
          () -> entries.get(entries.insert(new Entry(ids.incrementAndGet())).id()).isPresent();
      try (Watch<Entry> watch = entries.query().watch(db.revision())) {
        for (int round = 0; round < 4; round++) {
          RealEtcd leader = cluster.leader();
          leader.kill();
          cluster.leader();
          for (Future<Boolean> found :
              threads.invokeAll(Collections.nCopies(ROWS_PER_ROUND, work))) {
            assertTrue(found.get());
          }
          cluster.restart(leader);
          assertEquals(ids.get(), entries.count());
          for (int row = 0; row < ROWS_PER_ROUND; row++) {
            assertFalse(watch.next(TIMEOUT).orElseThrow().reset());
          }
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
