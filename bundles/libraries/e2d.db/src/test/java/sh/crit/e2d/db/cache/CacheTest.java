package sh.crit.e2d.db.cache;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
import sh.crit.e2d.db.Query;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.Unique;
import sh.crit.e2d.db.testing.SharedEtcd;

/** A cached table answers like etcd. */
@ExtendWith(SharedEtcd.class)
class CacheTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  record Host(
      @Id int id, @Unique String name, @Index(holds = Index.Holds.KEY) String zone, int load) {}

  private E2db db;
  private E2dbTable<Host> hosts;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    hosts = db.table(Host.class);
    db.execute(tx -> {
      for (int i = 0; i < 12; i++) {
        tx.in(hosts).insert(new Host(i, "h" + i, "z" + i % 3, 100 - i));
      }
    });
  }

  @AfterEach
  void close() {
    db.close();
  }

  private void agree(Cache<Host> cache) {
    assertTrue(cache.awaitRevision(db.revision(), LONG));
    for (Query<Host> query :
        List.of(
            hosts.query(),
            hosts.query().reverse().skip(1).limit(3),
            hosts.where(Filter.eq(Host::zone, "z1")),
            hosts.where(Filter.startsWith(Host::name, "h1")).orderBy(Host::load),
            hosts.where(Filter.lt(Host::load, 95)).orderBy(Host::zone).limit(4))) {
      assertEquals(query.list(), cache.list(query), () -> query.explain().toString());
      assertEquals(query.count(), cache.count(query));
    }
  }

  @Test
  void answersLikeTheTable() {
    try (Cache<Host> cache = hosts.cache()) {
      agree(cache);
      assertEquals(hosts.get(3), cache.get(3));
      hosts.delete(3);
      // One row takes the unique name that the other one gives up.
      db.execute(tx -> {
        tx.in(hosts).update(new Host(5, "was-h5", "z9", 1));
        tx.in(hosts).update(new Host(1, "h5", "z1", 1));
      });
      hosts.insert(new Host(50, "h50", "z1", 7));
      agree(cache);
      assertEquals(Optional.empty(), cache.get(3));
      assertEquals(1, cache.list(hosts.where(Filter.eq(Host::name, "h5"))).get(0).id());
      assertEquals(hosts.count(), (long) cache.read(view -> view.count(hosts.query())));
    }
  }

  @Test
  void holdsOnlyMatchingRows() {
    try (Cache<Host> cache = hosts.cache(Filter.eq(Host::zone, "z1"))) {
      assertEquals(4, cache.count(hosts.query()));
      hosts.update(new Host(1, "h1", "z2", 1));
      hosts.update(new Host(2, "h2", "z1", 1));
      hosts.update(new Host(3, "h3", "z2", 1));
      assertTrue(cache.awaitRevision(db.revision(), LONG));
      assertEquals(hosts.find(Host::zone, "z1"), cache.list(hosts.query()));
    }
  }

  @Test
  void reachesNewRevisionsWhileTheTableDoesNotChange() {
    try (Cache<Host> cache = hosts.cache()) {
      long before = cache.revision();
      db.table(Other.class).insert(new Other(1));
      assertTrue(cache.awaitRevision(db.revision(), LONG));
      assertTrue(cache.revision() > before);
      assertFalse(cache.awaitRevision(db.revision() + 1, Duration.ofMillis(30)));
    }
  }

  static final class Older {
    enum Color {
      RED
    }

    @Table("lamps")
    record Lamp(@Id int id, @Index Older.Color color) {}
  }

  static final class Newer {
    enum Color {
      RED,
      GREEN
    }

    @Table("lamps")
    record Lamp(@Id int id, @Index Newer.Color color) {}
  }

  @Test
  void survivesAnUnknownEnumConstant() {
    E2dbTable<Older.Lamp> lamps = db.table(Older.Lamp.class);
    try (Cache<Older.Lamp> cache = lamps.cache()) {
      E2dbTable<Newer.Lamp> newer = db.table(Newer.Lamp.class);
      newer.insert(new Newer.Lamp(1, Newer.Color.GREEN));
      newer.insert(new Newer.Lamp(2, Newer.Color.RED));
      assertTrue(cache.awaitRevision(db.revision(), LONG));
      assertEquals(2, cache.count(lamps.query()));
      assertEquals(
          lamps.find(Older.Lamp::color, Older.Color.RED),
          cache.list(lamps.where(Filter.eq(Older.Lamp::color, Older.Color.RED))));
      refused(Reason.BAD_DATA, () -> cache.get(1));
    }
  }

  /** As {@link Host}, after a change. */
  @Table(value = "host", version = 2)
  record Machine(
      @Id int id, @Unique String name, @Index(holds = Index.Holds.KEY) String zone, long load) {}

  @Test
  void tellsThatAnotherProgramHasChangedTheTable() {
    try (Cache<Host> cache = hosts.cache()) {
      db.table(Machine.class).insert(new Machine(50, "h50", "z1", Long.MAX_VALUE));

      String problem =
          await().atMost(LONG).until(cache::problem, Optional::isPresent).orElseThrow();

      assertTrue(problem.contains("use the newer model"), problem);
    }
  }

  record Other(@Id int id) {}

  @Test
  void refusesQueriesItCannotAnswer() {
    Cache<Host> cache = hosts.cache();
    Query<Other> other = db.table(Other.class).query();
    @SuppressWarnings({"unchecked", "rawtypes"})
    Query<Host> wrong = (Query) other;
    refused(Reason.BAD_QUERY, () -> cache.list(wrong));
    refused(Reason.BAD_QUERY, () -> db.execute(tx -> tx.in(hosts).cache()));
    cache.close();
    refused(Reason.CLOSED, () -> cache.get(1));
    refused(Reason.CLOSED, () -> cache.awaitRevision(Long.MAX_VALUE, LONG));
  }

  private static void refused(Reason reason, org.junit.jupiter.api.function.Executable work) {
    assertEquals(reason, assertThrows(E2dbException.class, work).reason());
  }
}
