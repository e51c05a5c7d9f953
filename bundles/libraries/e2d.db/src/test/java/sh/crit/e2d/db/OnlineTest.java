package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Tables that are used while their rows are migrated. */
@ExtendWith(SharedEtcd.class)
@Tag("long")
class OnlineTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int ROWS = 2000;
  private static final int WRITERS = 4;
  private static final Comparator<After.Member> BY_ID = Comparator.comparingInt(After.Member::id);

  static final class Before {
    @Table("members")
    record Member(@Id int id, @Index String name, int points) {}
  }

  static final class After {
    @Table(value = "members", version = 2)
    record Member(@Id int id, @Unique String login, @Index int points) {}
  }

  static final class Alike {
    @Table("guests")
    record Guest(@Id int id, String name, int tickets) {}
  }

  static final class Different {
    @Table("guests")
    record Guest(@Id int id, @Unique String name, int tickets) {}
  }

  static final class Small {
    @Table("parts")
    record Part(@Id int id, @Unique int code) {}
  }

  static final class Large {
    @Table(value = "parts", version = 2)
    record Part(@Id int id, @Unique int code) {}
  }

  private E2db old;
  private E2db db;
  private E2db other;
  private E2dbTable<Before.Member> before;

  @BeforeEach
  void open(E2dbConfig config) {
    old = E2db.connect(config);
    db = E2db.connect(config);
    other = E2db.connect(config);
    before = old.table(Before.Member.class);
  }

  @AfterEach
  void close() {
    old.close();
    db.close();
    other.close();
  }

  private static Map<String, Object> login(Map<String, Object> row) {
    row.put("login", "@" + row.remove("name"));
    return row;
  }

  /** A migration whose thread waits at a row until the gate opens. */
  private static UnaryOperator<Map<String, Object>> held(
      CountDownLatch gate, long at, UnaryOperator<Map<String, Object>> migration) {
    return row -> {
      boolean maintenance = Thread.currentThread().getName().startsWith("e2db-maintenance");
      if (maintenance && row.get("id").equals(at)) {
        try {
          assertTrue(gate.await(2, TimeUnit.MINUTES));
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        }
      }
      return migration.apply(row);
    };
  }

  @Test
  void aTableIsWrittenAndReadWhileItIsMigrated() throws Exception {
    try (BulkWriter<Before.Member> bulk = before.bulk()) {
      IntStream.range(0, ROWS).forEach(i -> bulk.insert(new Before.Member(i, "n" + i, i % 10)));
    }
    CountDownLatch gate = new CountDownLatch(1);
    TableOptions options =
        TableOptions.none().migrate(1, held(gate, ROWS / 2, OnlineTest::login)).inBackground();
    E2dbTable<After.Member> members = db.table(After.Member.class, options);
    E2dbTable<After.Member> too = other.table(After.Member.class, options);
    assertFalse(db.awaitMigration(members, Duration.ZERO));
    assertEquals(
        Reason.SCHEMA_DIFFERS, assertThrows(E2dbException.class, () -> before.get(1)).reason());

    Map<Integer, After.Member> model = new HashMap<>();
    IntStream.range(0, ROWS).forEach(i -> model.put(i, new After.Member(i, "@n" + i, i % 10)));
    Random random = new Random(7);
    for (int i = 0; i < 80; i++) {
      change(i % 2 == 0 ? members : too, model, random);
    }
    assertFalse(db.awaitMigration(members, Duration.ZERO));
    agree(model, too);

    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try {
      List<Future<Map<Integer, After.Member>>> parts = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int part = i;
        parts.add(threads.submit(() -> changePart(part % 2 == 0 ? members : too, model, part)));
      }
      gate.countDown();
      Map<Integer, After.Member> all = new HashMap<>();
      for (Future<Map<Integer, After.Member>> part : parts) {
        all.putAll(part.get(2, TimeUnit.MINUTES));
      }
      assertTrue(db.awaitMigration(members, LONG));
      assertTrue(other.awaitMigration(too, LONG));
      agree(all, members);
    } finally {
      threads.shutdownNow();
    }
    assertEquals(List.of(), db.tables().get(0).building());
    assertEquals(0, db.reindex(members));
  }

  /** Makes one change; it must be refused if the model already has the login. */
  private static void change(
      E2dbTable<After.Member> table, Map<Integer, After.Member> model, Random random) {
    int id = random.nextInt(ROWS + ROWS / 10);
    if (random.nextInt(4) == 0) {
      assertEquals(model.remove(id) != null, table.delete(id));
      return;
    }
    String login = "@n" + random.nextInt(2 * ROWS);
    boolean taken =
        model.values().stream().anyMatch(row -> row.id() != id && row.login().equals(login));
    After.Member row = new After.Member(id, login, random.nextInt(10));
    if (taken) {
      E2dbException refusal = assertThrows(E2dbException.class, () -> table.upsert(row));
      assertEquals(Reason.NOT_UNIQUE, refusal.reason(), refusal::toString);
    } else {
      model.put(id, table.upsert(row));
    }
  }

  /**
   * Changes rows that belong to this thread, with logins that other threads may want at the same
   * time.
   */
  private static Map<Integer, After.Member> changePart(
      E2dbTable<After.Member> table, Map<Integer, After.Member> model, int part) {
    Map<Integer, After.Member> own = new HashMap<>(model);
    own.keySet().removeIf(id -> id % WRITERS != part);
    Random random = new Random(part);
    for (int i = 0; i < 100; i++) {
      int id = random.nextInt(ROWS / WRITERS) * WRITERS + part;
      After.Member row = new After.Member(id, "new" + random.nextInt(150), random.nextInt(10));
      try {
        own.put(id, table.upsert(row));
      } catch (E2dbException e) {
        assertEquals(Reason.NOT_UNIQUE, e.reason(), e::toString);
      }
      assertEquals(Optional.ofNullable(own.get(id)), table.get(id));
    }
    return own;
  }

  private static void agree(Map<Integer, After.Member> model, E2dbTable<After.Member> table) {
    assertEquals(model.values().stream().sorted(BY_ID).toList(), table.all());
    assertEquals(
        model.values().stream().filter(row -> row.points() == 3).sorted(BY_ID).toList(),
        table.find(After.Member::points, 3));
    After.Member one = model.values().iterator().next();
    assertEquals(Optional.of(one), table.findOne(After.Member::login, one.login()));
  }

  @Test
  void duplicatesThatBlockAnIndexAreReportedAndCanBeChanged() {
    E2dbTable<Alike.Guest> alike = old.table(Alike.Guest.class);
    for (int id : new int[] {1, 2, 9}) {
      alike.insert(new Alike.Guest(id, id == 2 ? "b" : "a", 0));
    }
    TableOptions options = TableOptions.none().inBackground();
    E2dbTable<Different.Guest> guests = db.table(Different.Guest.class, options);
    E2dbException twice = assertThrows(E2dbException.class, () -> db.awaitMigration(guests, LONG));
    assertEquals(Reason.NOT_UNIQUE, twice.reason());
    assertTrue(twice.getMessage().contains("the rows a1 and a9"), twice::getMessage);

    // The message explains how to continue without waiting.
    E2dbException way = assertThrows(E2dbException.class, () -> other.table(Different.Guest.class));
    assertTrue(way.getMessage().contains("TableOptions.inBackground"), way::getMessage);

    // One of the two gets the entry, and the other must not take it away.
    guests.update(new Different.Guest(9, "a", 7));
    assertTrue(guests.delete(1));
    E2dbException taken =
        assertThrows(E2dbException.class, () -> guests.insert(new Different.Guest(3, "a", 0)));
    assertEquals(Reason.NOT_UNIQUE, taken.reason());
    E2dbTable<Different.Guest> again = db.table(Different.Guest.class, options);
    assertTrue(db.awaitMigration(again, LONG));
    assertEquals(9, again.findOne(Different.Guest::name, "a").orElseThrow().id());
    assertEquals(0, db.reindex(again));
  }

  @Test
  void workThatAnotherProgramHasCompletedIsNoFailure() {
    E2dbTable<Alike.Guest> alike = old.table(Alike.Guest.class);
    alike.insert(new Alike.Guest(1, "a", 0));
    alike.insert(new Alike.Guest(2, "a", 0));
    E2dbTable<Different.Guest> guests =
        db.table(Different.Guest.class, TableOptions.none().inBackground());
    assertThrows(E2dbException.class, () -> db.awaitMigration(guests, LONG));
    assertTrue(guests.delete(1));
    other.table(Different.Guest.class);
    assertTrue(db.awaitMigration(guests, LONG));
  }

  @Test
  void uniqueValuesAreReusedWithoutReadingAllRows() {
    try (BulkWriter<Before.Member> bulk = before.bulk()) {
      IntStream.range(0, ROWS).forEach(i -> bulk.insert(new Before.Member(i, "n" + i, 0)));
    }
    CountDownLatch gate = new CountDownLatch(1);
    AtomicInteger read = new AtomicInteger();
    TableOptions options =
        TableOptions.none()
            .migrate(
                1,
                held(
                    gate,
                    0,
                    row -> {
                      read.incrementAndGet();
                      return login(row);
                    }))
            .inBackground();
    E2dbTable<After.Member> members = db.table(After.Member.class, options);
    read.set(0);
    for (int id = 1; id < 4; id++) {
      assertTrue(members.delete(id));
      members.insert(new After.Member(ROWS + id, "@n" + id, 0));
    }
    // All rows are read once, and then a part of them for each value.
    assertTrue(read.get() < 2 * ROWS, read::toString);
    gate.countDown();
    assertTrue(db.awaitMigration(members, LONG));
    assertEquals(0, db.reindex(members));
  }

  private static Map<String, Object> tenfold(Map<String, Object> row) {
    row.put("code", (Long) row.get("code") * 10);
    return row;
  }

  @Test
  void aNewUniqueValueIsNotFreeBecauseOfAnOldEntry() {
    E2dbTable<Small.Part> small = old.table(Small.Part.class);
    for (int id : new int[] {1, 2, 10}) {
      small.insert(new Small.Part(id, id));
    }
    CountDownLatch gate = new CountDownLatch(1);
    TableOptions options =
        TableOptions.none().migrate(1, held(gate, 1, OnlineTest::tenfold)).inBackground();
    E2dbTable<Large.Part> parts = db.table(Large.Part.class, options);
    // The entry of 10 still belongs to the row that now has 100.
    for (Large.Part taking : List.of(new Large.Part(3, 10), new Large.Part(10, 10))) {
      E2dbException taken = assertThrows(E2dbException.class, () -> parts.upsert(taking));
      assertEquals(Reason.NOT_UNIQUE, taken.reason());
    }
    parts.insert(new Large.Part(4, 2));
    gate.countDown();
    assertTrue(db.awaitMigration(parts, LONG));
    assertEquals(1, parts.findOne(Large.Part::code, 10).orElseThrow().id());
    assertEquals(4, parts.findOne(Large.Part::code, 2).orElseThrow().id());
    assertEquals(0, db.reindex(parts));
  }
}
