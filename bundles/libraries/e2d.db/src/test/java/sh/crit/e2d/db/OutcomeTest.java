package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.HoldingProxy;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Writes whose answers are lost are applied once, or reported. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class OutcomeTest {
  record Counter(@Id String name, long value) {}

  record Entry(@Id @Increment long id, int value) {}

  private HoldingProxy proxy;
  private E2dbConfig both;
  private E2db direct;
  private E2dbTable<Counter> seen;

  @BeforeEach
  void open(RealEtcd etcd, E2dbConfig config) throws IOException {
    proxy = new HoldingProxy(etcd.clientUrl);
    both = E2dbConfig.of(proxy.url(), etcd.clientUrl).withNamespace(config.namespace());
    direct = E2db.connect(config);
    seen = direct.table(Counter.class);
  }

  @AfterEach
  void close() {
    proxy.close();
    direct.close();
  }

  private static void add(E2db db, E2dbTable<Counter> counters) {
    db.execute(tx -> {
      Counter now = tx.in(counters).get("n").orElseThrow();
      tx.in(counters).update(new Counter("n", now.value() + 1));
    });
  }

  @Test
  void aWriteWithALostAnswerIsAppliedOnce() {
    try (E2db db = E2db.connect(both)) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      counters.insert(new Counter("n", 0));
      proxy.loseAnswers();
      counters.insert(new Counter("m", 7));
      assertEquals(Optional.of(new Counter("m", 7)), seen.get("m"));
      add(db, counters);
      assertEquals(1, seen.get("n").orElseThrow().value());
    }
  }

  @Test
  void aLateWriteIsNotApplied() throws Exception {
    ExecutorService worker = Executors.newSingleThreadExecutor();
    try (E2db db = E2db.connect(both)) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      counters.insert(new Counter("n", 0));
      proxy.holdRequests();
      Future<Counter> inserted = worker.submit(() -> counters.insert(new Counter("late", 1)));
      inserted.get();
      assertTrue(seen.delete("late"));
      // Without its token the first request could still be applied now.
      proxy.release();
      add(direct, seen);
      org.awaitility.Awaitility.await()
          .during(Duration.ofSeconds(1))
          .until(() -> seen.get("late").isEmpty());
    } finally {
      worker.shutdownNow();
    }
  }

  /** A delayed copy of the request that settles the outcome must not disturb later transactions. */
  @Test
  void aMarkIsUsedNoMoreAfterALostAnswer(RealEtcd etcd) {
    try (E2db db = E2db.connect(both)) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      counters.insert(new Counter("n", 0));
      proxy.loseAnswers();
      counters.insert(new Counter("m", 7));
      String mark = marks(etcd);
      counters.insert(new Counter("o", 7));
      assertTrue(marks(etcd).startsWith(mark), () -> marks(etcd));
    }
  }

  private String marks(RealEtcd etcd) {
    return etcd.etcdctl("get", "--prefix", "/e2db/" + both.namespace() + "/mark/");
  }

  /** As after a restore, or while the machine was suspended. */
  @Test
  void allMarksMayBeLostAtOnce(RealEtcd etcd) throws Exception {
    int threads = 8;
    ExecutorService writers = Executors.newFixedThreadPool(threads);
    try (E2db db = E2db.connect(both.withRetries(1))) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      while (marks(etcd).lines().count() < 2 * 3) {
        List<Callable<Counter>> all = new ArrayList<>();
        IntStream.range(0, threads)
            .forEach(i -> all.add(() -> counters.upsert(new Counter("n" + i, i))));
        for (Future<Counter> one : writers.invokeAll(all)) {
          one.get();
        }
      }
      etcd.etcdctl("del", "--prefix", "/e2db/" + both.namespace() + "/mark/");
      counters.insert(new Counter("alone", 1));
      assertEquals(new Counter("alone", 1), counters.get("alone").orElseThrow());
    } finally {
      writers.shutdownNow();
    }
  }

  @Test
  void anUnknownOutcomeIsReported(E2dbConfig config) {
    E2dbConfig alone =
        E2dbConfig.of(proxy.url())
            .withFixedEndpoints()
            .withNamespace(config.namespace())
            .withTimeout(Duration.ofSeconds(4));
    try (E2db db = E2db.connect(alone)) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      counters.insert(new Counter("n", 0));
      proxy.loseAnswers();
      E2dbException doubt =
          assertThrows(E2dbException.class, () -> counters.insert(new Counter("m", 7)));
      assertEquals(Reason.OUTCOME_UNKNOWN, doubt.reason(), doubt::toString);
      E2dbException silence = assertThrows(E2dbException.class, counters::all);
      assertEquals(Reason.UNAVAILABLE, silence.reason(), silence::toString);
    }
  }

  @Test
  void theBulkWriterDoesNotRepeatUnknownOutcomes() {
    E2dbConfig alone =
        E2dbConfig.of(proxy.url())
            .withFixedEndpoints()
            .withNamespace(both.namespace())
            .withTimeout(Duration.ofSeconds(4));
    E2dbTable<Entry> entries = direct.table(Entry.class);
    try (E2db db = E2db.connect(alone)) {
      E2dbTable<Entry> through = db.table(Entry.class);
      through.insert(new Entry(0, -1));
      E2dbException doubt =
          assertThrows(
              E2dbException.class,
              () -> {
                try (BulkWriter<Entry> bulk = through.bulk()) {
                  IntStream.range(0, 50).forEach(i -> bulk.insert(new Entry(0, i)));
                  proxy.loseAnswers();
                  bulk.flush();
                }
              });
      assertEquals(Reason.OUTCOME_UNKNOWN, doubt.reason(), doubt::toString);
      assertEquals(0, doubt.getSuppressed().length, "what close() met");
    }
    assertEquals(51, entries.count());
  }

  @Test
  void threadsDoNotWaitForEachOthersTimeouts() throws Exception {
    E2dbConfig alone =
        E2dbConfig.of(proxy.url())
            .withFixedEndpoints()
            .withNamespace(both.namespace())
            .withTimeout(Duration.ofSeconds(4));
    ExecutorService writers = Executors.newFixedThreadPool(10);
    try (E2db db = E2db.connect(alone)) {
      E2dbTable<Counter> counters = db.table(Counter.class);
      proxy.holdRequests();
      List<Callable<Counter>> all = new ArrayList<>();
      IntStream.range(0, 10).forEach(i -> all.add(() -> counters.insert(new Counter("n" + i, i))));
      for (Future<Counter> one : writers.invokeAll(all, 20, TimeUnit.SECONDS)) {
        Throwable failure = assertThrows(ExecutionException.class, one::get).getCause();
        assertEquals(Reason.UNAVAILABLE, ((E2dbException) failure).reason());
      }
    } finally {
      writers.shutdownNow();
    }
  }

  @Test
  void aClosedDatabaseThrowsClosed(E2dbConfig config) {
    E2db db = E2db.connect(config);
    E2dbTable<Counter> counters = db.table(Counter.class);
    db.close();
    db.close();
    E2dbException closed = assertThrows(E2dbException.class, counters::all);
    assertEquals(Reason.CLOSED, closed.reason(), closed::toString);
  }
}
