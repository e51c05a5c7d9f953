package sh.crit.e2d.db.watch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Filter;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.testing.HoldingProxy;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Change.Deleted;
import sh.crit.e2d.db.watch.Change.Inserted;
import sh.crit.e2d.db.watch.Change.Updated;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** The changes that a watch returns. */
@ExtendWith(SharedEtcd.class)
class WatchTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  record Job(@Id int id, @Index String state, String text) {}

  private E2db db;
  private E2dbTable<Job> jobs;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    jobs = db.table(Job.class);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Job job(int id, String state) {
    return new Job(id, state, "");
  }

  private static Changes<Job> next(Watch<Job> watch) {
    return watch.next(LONG).orElseThrow();
  }

  @Test
  void closesAfterItsDatabase(E2dbConfig config) {
    E2db other = E2db.connect(config);
    E2dbTable<Job> table = other.table(Job.class);
    Watch<Job> watch = table.query().watch();
    next(watch);
    table.insert(job(1, "new"));
    next(watch);
    other.close();
    watch.close();
    assertEquals(
        Reason.CLOSED, assertThrows(E2dbException.class, () -> watch.next(Duration.ZERO)).reason());
  }

  @Test
  void returnsAllRowsThenEachTransactionComplete() {
    jobs.insert(job(1, "new"));
    jobs.insert(job(2, "new"));
    try (Watch<Job> watch = jobs.query().watch()) {
      Changes<Job> all = next(watch);
      assertTrue(all.reset());
      assertEquals(
          List.of(new Inserted<>(job(1, "new")), new Inserted<>(job(2, "new"))), all.list());
      assertEquals(Optional.empty(), watch.next(Duration.ZERO));

      db.execute(tx -> {
        tx.in(jobs).delete(1);
        tx.in(jobs).update(job(2, "done"));
        tx.in(jobs).insert(job(3, "new"));
      });
      jobs.delete(3);
      Changes<Job> together = next(watch);
      assertFalse(together.reset());
      assertEquals(
          List.of(
              new Deleted<>(job(1, "new")),
              new Updated<>(job(2, "new"), job(2, "done")),
              new Inserted<>(job(3, "new"))),
          together.list().stream()
              .sorted(java.util.Comparator.comparingInt(change -> change.row().id()))
              .toList());
      Changes<Job> last = next(watch);
      assertEquals(List.of(new Deleted<>(job(3, "new"))), last.list());
      assertTrue(all.revision() < together.revision() && together.revision() < last.revision());
      assertEquals(last.revision(), watch.revision());
      assertEquals(last.revision(), db.revision());
    }
  }

  @Test
  void rowsBeginAndCeaseToMatch() {
    jobs.insert(job(1, "new"));
    try (Watch<Job> watch = jobs.where(Filter.eq(Job::state, "open")).watch()) {
      assertEquals(List.of(), next(watch).list());
      jobs.insert(job(2, "new"));
      jobs.update(job(1, "open"));
      assertEquals(List.of(new Inserted<>(job(1, "open"))), next(watch).list());
      jobs.update(job(1, "open"));
      jobs.update(new Job(1, "open", "more"));
      jobs.update(job(1, "done"));
      assertEquals(
          List.of(new Updated<>(job(1, "open"), new Job(1, "open", "more"))), next(watch).list());
      assertEquals(List.of(new Deleted<>(new Job(1, "open", "more"))), next(watch).list());
    }
  }

  @Test
  void anotherProcessContinuesFromARevision() {
    jobs.insert(job(1, "new"));
    long revision;
    try (Watch<Job> watch = jobs.query().watch()) {
      revision = next(watch).revision();
    }
    jobs.insert(job(2, "new"));
    try (Watch<Job> watch = jobs.query().watch(revision)) {
      assertEquals(revision, watch.revision());
      Changes<Job> missed = next(watch);
      assertFalse(missed.reset());
      assertEquals(List.of(new Inserted<>(job(2, "new"))), missed.list());
    }
  }

  record Large(@Id int id, int round, String text) {}

  /** etcd sends large answers in fragments, which may end at any position. */
  @Test
  void largeMissedTransactionsAreReturnedComplete() {
    E2dbTable<Large> table = db.table(Large.class);
    long begin = db.revision();
    String text = "x".repeat(150_000);
    for (int i = 0; i < 4; i++) {
      int round = i;
      db.execute(tx -> {
        for (int id = 0; id < 7; id++) {
          tx.in(table).upsert(new Large(id, round, text));
        }
      });
    }
    try (Watch<Large> watch = table.query().watch(begin)) {
      for (int i = 0; i < 4; i++) {
        List<Integer> rounds =
            watch.next(LONG).orElseThrow().list().stream().map(c -> c.row().round()).toList();
        assertEquals(Collections.nCopies(7, i), rounds);
      }
      assertEquals(db.revision(), watch.revision());
    }
  }

  @Test
  void aCompactionWithoutMissedChangesIsIgnored(RealEtcd etcd, E2dbConfig space) throws Exception {
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db near = E2db.connect(space);
        E2db far =
            E2db.connect(
                E2dbConfig.of(proxy.url()).withFixedEndpoints().withNamespace(space.namespace()));
        Watch<Job> watch = far.table(Job.class).query().watch()) {
      assertTrue(next(watch).reset());
      proxy.cut();
      assertEquals(Optional.empty(), watch.next(Duration.ofMillis(100)));
      near.table(Large.class).insert(new Large(1, 1, ""));
      near.table(Large.class).insert(new Large(2, 1, ""));
      etcd.etcdctl("compaction", Long.toString(near.revision()));
      proxy.mend();
      long revision = near.revision();
      await()
          .until(() -> {
            assertEquals(Optional.empty(), watch.next(Duration.ofMillis(50)));
            return watch.revision() >= revision;
          });
      near.table(Job.class).insert(job(1, "new"));
      assertFalse(next(watch).reset());
    }
  }

  @Test
  void missedChangesThatWereCompactedCauseAReset(RealEtcd etcd, E2dbConfig space) throws Exception {
    try (HoldingProxy proxy = new HoldingProxy(etcd.clientUrl);
        E2db near = E2db.connect(space);
        E2db far =
            E2db.connect(
                E2dbConfig.of(proxy.url()).withFixedEndpoints().withNamespace(space.namespace()));
        Cache<Job> cache = far.table(Job.class).cache();
        Watch<Job> watch = far.table(Job.class).query().watch()) {
      E2dbTable<Job> table = near.table(Job.class);
      table.insert(job(1, "new"));
      table.insert(job(2, "new"));
      assertEquals(2, next(watch).list().size());
      table.insert(job(3, "new"));
      assertEquals(1, next(watch).list().size());
      assertTrue(cache.awaitRevision(near.revision(), LONG));

      proxy.cut();
      table.delete(1);
      table.insert(job(4, "new"));
      assertEquals(Optional.empty(), watch.next(Duration.ofMillis(300)));
      assertEquals(3, cache.count(table.query()));
      etcd.etcdctl("compaction", Long.toString(near.revision()));
      table.insert(job(5, "new"));
      proxy.mend();

      Changes<Job> anew = next(watch);
      assertTrue(anew.reset());
      assertEquals(List.of(2, 3, 4, 5), anew.list().stream().map(c -> c.row().id()).toList());
      table.delete(2);
      assertEquals(List.of(new Deleted<>(job(2, "new"))), next(watch).list());
      assertTrue(cache.awaitRevision(near.revision(), LONG));
      assertEquals(table.all(), cache.list(table.query()));
    }
  }

  @Test
  void aWatchCanBeClosedByAnyThread() {
    Watch<Job> watch = jobs.query().watch();
    next(watch);
    CompletableFuture<Optional<Changes<Job>>> waiting =
        CompletableFuture.supplyAsync(() -> watch.next(LONG), Thread.ofPlatform().daemon()::start);
    watch.close();
    CompletionException ended = assertThrows(CompletionException.class, waiting::join);
    assertEquals(Reason.CLOSED, ((E2dbException) ended.getCause()).reason());
  }

  @Test
  void queriesWithAnOrderCannotBeWatched() {
    for (var query : List.of(jobs.query().limit(1), jobs.query().orderBy(Job::state))) {
      E2dbException refusal = assertThrows(E2dbException.class, query::watch);
      assertEquals(Reason.BAD_QUERY, refusal.reason());
    }
    assertThrows(E2dbException.class, () -> db.execute(tx -> tx.in(jobs).query().watch()));
  }
}
