package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.cache.Cache;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Programs with an older and a newer model use a table at once, as while they are replaced. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class RollingUpdateTest {
  static final class Old {
    record Disk(String name) {}

    @Table("hosts")
    record Host(
        @Id int id, String name, Disk root, List<Disk> disks, Map<String, Disk> byUse, int load) {}
  }

  static final class New {
    record Drive(String name, Integer size) {}

    @Table("hosts")
    record Host(
        @Id int id,
        @Index String name,
        Drive root,
        List<Drive> disks,
        Map<String, Drive> byUse,
        int load,
        @Unique String serial,
        @Index(holds = Index.Holds.KEY) List<String> tags,
        long seen) {}
  }

  private E2dbConfig config;
  private E2db oldDb;
  private E2db newDb;
  private E2dbTable<Old.Host> olds;
  private E2dbTable<New.Host> news;

  @BeforeEach
  void open(E2dbConfig space) {
    config = space;
    oldDb = E2db.connect(config);
    newDb = E2db.connect(config);
    olds = oldDb.table(Old.Host.class);
    olds.insert(old(0, "first"));
    news = newDb.table(New.Host.class);
  }

  @AfterEach
  void close() {
    oldDb.close();
    newDb.close();
  }

  private static Old.Host old(int id, String name) {
    Old.Disk disk = new Old.Disk("sda");
    return new Old.Host(id, name, disk, List.of(disk), Map.of("data", disk), 1);
  }

  private static New.Host fresh(int id, String name, String serial) {
    New.Drive disk = new New.Drive("sda", 7);
    New.Drive more = new New.Drive("sdb", 8);
    return new New.Host(
        id, name, disk, List.of(disk, more), Map.of("data", more), 1, serial, List.of("a"), 5);
  }

  @Test
  void theOlderProgramKeepsWhatItDoesNotKnow() {
    New.Host before = fresh(1, "one", "s1");
    news.insert(before);
    Old.Host seen = olds.get(1).orElseThrow();
    assertEquals(List.of(new Old.Disk("sda"), new Old.Disk("sdb")), seen.disks());

    olds.update(
        new Old.Host(
            1,
            "two",
            new Old.Disk("nvme"),
            List.of(seen.disks().get(1), new Old.Disk("sdc")),
            seen.byUse(),
            2));

    assertEquals(
        new New.Host(
            1,
            "two",
            new New.Drive("nvme", 7),
            List.of(new New.Drive("sdb", 8), new New.Drive("sdc", null)),
            before.byUse(),
            2,
            "s1",
            List.of("a"),
            5),
        news.get(1).orElseThrow());
    assertEquals(1, news.findOne(New.Host::serial, "s1").orElseThrow().id());
    assertEquals(List.of(), news.find(New.Host::name, "one"));
    assertEquals(1, news.find(New.Host::name, "two").size());
  }

  static final class OldRoutes {
    record Stop(String town) {}

    @Table("routes")
    record Route(@Id int id, @Required String name, List<Stop> stops, Set<Stop> closed) {}
  }

  static final class NewRoutes {
    record Station(String town, String street) {}

    @Table("routes")
    record Route(@Id int id, String name, List<Station> stops, Set<Station> closed) {}
  }

  @Test
  void elementsThatLookTheSameToTheOlderProgramStayApart() {
    E2dbTable<OldRoutes.Route> older = oldDb.table(OldRoutes.Route.class);
    E2dbTable<NewRoutes.Route> newer = newDb.table(NewRoutes.Route.class);
    NewRoutes.Station first = new NewRoutes.Station("Oslo", "First");
    NewRoutes.Station second = new NewRoutes.Station("Oslo", "Second");
    newer.insert(new NewRoutes.Route(1, "a", List.of(first, second), Set.of(first, second)));

    older.update(1, now -> new OldRoutes.Route(1, "b", now.stops(), now.closed()));

    assertEquals(
        new NewRoutes.Route(1, "b", List.of(first, second), Set.of(first, second)),
        newer.get(1).orElseThrow());
  }

  @Test
  void aFieldThatIsNoLongerRequiredStopsNobody() {
    E2dbTable<OldRoutes.Route> older = oldDb.table(OldRoutes.Route.class);
    E2dbTable<NewRoutes.Route> newer = newDb.table(NewRoutes.Route.class);
    newer.insert(new NewRoutes.Route(1, null, List.of(), Set.of()));
    older.insert(new OldRoutes.Route(2, "b", List.of(), Set.of()));
    assertEquals(2, older.all().size());
    try (E2db again = E2db.connect(config)) {
      assertEquals(2, again.table(OldRoutes.Route.class).count());
    }
  }

  @Test
  void theOlderProgramKeepsNewIndexes() {
    olds.insert(old(2, "x"));
    assertEquals(2, news.find(New.Host::name, "x").get(0).id());
    news.insert(fresh(3, "y", "s3"));
    assertTrue(olds.delete(3));
    news.insert(fresh(4, "z", "s3"));
    oldDb.execute(tx -> tx.in(olds).upsert(old(4, "zz")));
    assertEquals(List.of(), news.find(New.Host::name, "z"));
    assertEquals(0, newDb.reindex(news));
    assertEquals(0, oldDb.reindex(olds));
  }

  @Test
  void bothModelsShareATransaction() {
    E2dbTable<New.Host> here = oldDb.table(New.Host.class);
    here.insert(fresh(1, "one", "s1"));
    here.insert(fresh(2, "two", "s2"));
    New.Drive drive = new New.Drive("sda", 9);
    New.Host changed = new New.Host(1, "new", drive, List.of(), Map.of(), 1, "s3", List.of("b"), 6);

    oldDb.execute(tx -> {
      tx.in(here).update(changed);
      assertEquals("new", tx.in(olds).get(1).orElseThrow().name());
      tx.in(olds).update(old(1, "newer"));
      assertEquals("s3", tx.in(here).get(1).orElseThrow().serial());
    });
    oldDb.execute(tx -> {
      tx.in(olds).update(old(2, "old"));
      tx.in(here).update(2, now -> fresh(2, now.name() + "er", "s4"));
    });

    New.Host first = here.findOne(New.Host::serial, "s3").orElseThrow();
    assertEquals("newer", first.name());
    assertEquals(drive, first.root());
    assertEquals(List.of("b"), first.tags());
    assertEquals(fresh(2, "older", "s4"), here.findOne(New.Host::serial, "s4").orElseThrow());
    assertEquals(0, oldDb.reindex(here));
  }

  /** Both are started again, in any order. */
  @Test
  void thereIsAWayBack() {
    news.insert(fresh(1, "one", "s1"));
    try (E2db again = E2db.connect(config)) {
      E2dbTable<Old.Host> back = again.table(Old.Host.class);
      back.update(old(1, "back"));
      assertEquals("s1", again.table(New.Host.class).get(1).orElseThrow().serial());
      assertEquals(
          1, again.table(New.Host.class).find(New.Host::name, "back").size(), "in its index");
    }
    assertEquals(0, newDb.reindex(news));
  }

  @Test
  void aUniqueConstraintHoldsForBoth() {
    news.insert(fresh(1, "one", "s1"));
    olds.update(old(1, "still one"));
    E2dbException refusal =
        assertThrows(E2dbException.class, () -> news.insert(fresh(2, "two", "s1")));
    assertEquals(Reason.NOT_UNIQUE, refusal.reason());
  }

  @Test
  void bothWriteAtOnce() {
    IntStream.range(1, 20).forEach(i -> news.insert(fresh(i, "n" + i, "s" + i)));
    CompletableFuture<Void> older =
        CompletableFuture.runAsync(
            () -> {
              Random random = new Random(7);
              for (int i = 0; i < 100; i++) {
                olds.upsert(old(random.nextInt(1, 20), "old" + i));
              }
            },
            Thread.ofPlatform().daemon()::start);
    Random random = new Random(3);
    for (int i = 0; i < 100; i++) {
      int id = random.nextInt(1, 20);
      news.upsert(fresh(id, "new" + i, "s" + id));
    }
    older.join();

    assertEquals(0, newDb.reindex(news));
    for (New.Host host : news.query().skip(1).list()) {
      assertEquals("s" + host.id(), host.serial());
      assertEquals(Optional.of(host), news.findOne(New.Host::serial, host.serial()));
    }
  }

  static final class OldUsers {
    @Table("users")
    record User(@Id int id, String name) {}
  }

  static final class NewUsers {
    @Table("users")
    @Index(fields = {"archived", "name"})
    record User(
        @Id int id,
        String name,
        boolean archived,
        @Index int logins,
        @Unique int badge,
        long size) {}
  }

  private static boolean matches(NewUsers.User user, int filter) {
    return switch (filter) {
      case 0 -> user.logins() == 0;
      case 1 -> user.logins() != 0;
      case 2 -> user.logins() <= 0;
      case 3 -> user.logins() > -1;
      case 4 -> user.logins() == 0 || user.logins() == 3;
      case 5 -> !user.archived() && user.name().compareTo("u3") >= 0;
      case 6 -> user.badge() == 0;
      case 7 -> user.size() == 0;
      default -> true;
    };
  }

  private static final List<Filter<NewUsers.User>> FILTERS =
      List.of(
          Filter.eq(NewUsers.User::logins, 0),
          Filter.ne(NewUsers.User::logins, 0),
          Filter.le(NewUsers.User::logins, 0),
          Filter.gt(NewUsers.User::logins, -1),
          Filter.in(NewUsers.User::logins, List.of(0, 3)),
          Filter.and(
              Filter.eq(NewUsers.User::archived, false), Filter.ge(NewUsers.User::name, "u3")),
          Filter.eq(NewUsers.User::badge, 0),
          Filter.eq(NewUsers.User::size, 0),
          Filter.and());

  /** Whether rows are found by an index, without one, or in a cache. */
  @Test
  void aNewPrimitiveFieldIsZeroInRowsThatLackIt() {
    E2dbTable<OldUsers.User> older = oldDb.table(OldUsers.User.class);
    IntStream.range(0, 5).forEach(i -> older.insert(new OldUsers.User(i, "u" + i)));
    E2dbTable<NewUsers.User> newer = newDb.table(NewUsers.User.class);
    agree(newer);
    IntStream.range(5, 9)
        .forEach(i -> newer.insert(new NewUsers.User(i, "u" + i, i > 7, 3 * (i - 6), i, i)));
    agree(newer);
    older.insert(new OldUsers.User(-1, "u4"));
    older.insert(new OldUsers.User(9, "u9"));
    agree(newer);
    newer.update(9, now -> now);
    agree(newer);
    assertTrue(newDb.reindex(newer) > 0);
    assertEquals(0, newDb.reindex(newer));
    agree(newer);
  }

  @Test
  void anExplanationTellsOfRowsThatLackANewField() {
    E2dbTable<OldUsers.User> older = oldDb.table(OldUsers.User.class);
    older.insert(new OldUsers.User(1, "u1"));
    Query<NewUsers.User> zero =
        newDb.table(NewUsers.User.class).where(Filter.eq(NewUsers.User::badge, 0));
    assertTrue(zero.explain().everyRow(), "the row has no entry");
    newDb.table(NewUsers.User.class).update(1, now -> now);
    assertEquals(List.of("badge"), zero.explain().indexes());
  }

  private static <T> List<T> inPages(Query<T> query) {
    Page<T> page = query.page(2);
    List<T> rows = new ArrayList<>(page.rows());
    while (page.next().isPresent()) {
      page = query.page(2, page.next().get());
      rows.addAll(page.rows());
    }
    return rows;
  }

  private static void agree(E2dbTable<NewUsers.User> users) {
    List<NewUsers.User> all = users.all();
    for (int i = 0; i < FILTERS.size(); i++) {
      int filter = i;
      for (String order : List.of("id", "logins", "badge", "size")) {
        Comparator<NewUsers.User> by =
            Comparator.<NewUsers.User>comparingLong(user ->
                    switch (order) {
                      case "logins" -> user.logins();
                      case "badge" -> user.badge();
                      case "size" -> user.size();
                      default -> 0;
                    })
                .thenComparingInt(NewUsers.User::id);
        List<NewUsers.User> wanted =
            all.stream().filter(user -> matches(user, filter)).sorted(by).toList();
        Query<NewUsers.User> query = users.where(FILTERS.get(i)).orderBy(order);
        String message = i + " by " + order;
        assertEquals(wanted, query.list(), message);
        assertEquals(wanted.size(), query.count(), message);
        assertEquals(wanted, inPages(query), message);
        assertEquals(
            wanted.stream().sorted(by.reversed()).toList(), query.reverse().list(), message);
        try (Cache<NewUsers.User> cache = users.cache()) {
          assertEquals(wanted, cache.list(query), message);
          assertEquals(wanted.size(), cache.count(query), message);
        }
      }
    }
  }
}
