package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A cluster whose database is full. */
class NoSpaceTest {
  private static final int WRITERS = 12;

  record Large(@Id int id, String text) {}

  @Test
  void anAppliedWriteIsNotReportedAsRefused(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd =
            new RealEtcd("small", dir, "http")
                .with("--unsafe-no-fsync")
                .with("--quota-backend-bytes=" + (24 << 20));
        E2db db = E2db.connect(E2dbConfig.of(etcd.clientUrl))) {
      etcd.found().awaitServing();
      E2dbTable<Large> table = db.table(Large.class);
      Set<Integer> written = new ConcurrentSkipListSet<>();
      ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
      try {
        List<Future<?>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
          int first = i;
          writers.add(threads.submit(() -> fill(table, first, written)));
        }
        for (Future<?> writer : writers) {
          writer.get(1, TimeUnit.MINUTES);
        }
      } finally {
        threads.shutdownNow();
      }
      assertFalse(written.isEmpty());
      assertEquals(
          new TreeSet<>(written),
          table.all().stream().map(Large::id).collect(Collectors.toCollection(TreeSet::new)));
    }
  }

  /** Writes until the database is full. */
  private static void fill(E2dbTable<Large> table, int first, Set<Integer> written) {
    String text = "x".repeat(100_000);
    for (int id = first; ; id += WRITERS) {
      try {
        table.insert(new Large(id, text));
        written.add(id);
      } catch (E2dbException e) {
        assertEquals(Reason.REFUSED, e.reason(), e::toString);
        return;
      }
    }
  }
}
