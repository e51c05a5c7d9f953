package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Rows that are changed for a new version of their model. */
@ExtendWith(SharedEtcd.class)
class MigrationTest {
  static final class First {
    @Table("people")
    record Person(@Id int id, String name, int age) {}
  }

  static final class Renamed {
    @Table(value = "people", version = 2)
    record Person(@Id int id, @Required @Unique String fullName, @Index long age) {}
  }

  static final class Texts {
    @Table(value = "people", version = 2)
    record Person(@Id int id, String name, String age) {}
  }

  static final class IndexedTexts {
    @Table(value = "people", version = 2)
    record Person(@Id int id, String name, @Index String age) {}
  }

  record Home(@Required String city) {}

  static final class Housed {
    @Table(value = "people", version = 2)
    record Person(@Id int id, String name, int age, Home home) {}
  }

  private E2db db;
  private E2db other;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
    other = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
    other.close();
  }

  private E2dbTable<First.Person> fill(int count) {
    E2dbTable<First.Person> people = db.table(First.Person.class);
    try (BulkWriter<First.Person> bulk = people.bulk()) {
      IntStream.range(0, count).forEach(i -> bulk.insert(new First.Person(i, "name " + i, i % 5)));
    }
    return people;
  }

  private static E2dbException refused(
      Reason reason, org.junit.jupiter.api.function.Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal;
  }

  private static Map<String, Object> rename(Map<String, Object> document) {
    document.put("fullName", document.remove("name"));
    return document;
  }

  private static TableOptions renaming() {
    return TableOptions.none().migrate(1, MigrationTest::rename);
  }

  @Test
  void aMigrationRunsOnceForEachRow() {
    E2dbTable<First.Person> old = fill(300);
    AtomicInteger runs = new AtomicInteger();
    TableOptions counting =
        TableOptions.none()
            .migrate(
                1,
                document -> {
                  runs.incrementAndGet();
                  return rename(document);
                });
    E2dbTable<Renamed.Person> people = other.table(Renamed.Person.class, counting);
    assertTrue(runs.get() >= 300, runs::toString);
    runs.set(0);
    assertEquals(300, people.count());
    assertEquals(17, people.findOne(Renamed.Person::fullName, "name 17").orElseThrow().id());
    assertEquals(60, people.find(Renamed.Person::age, 3L).size());
    other.table(Renamed.Person.class, counting);
    people.all();
    assertEquals(0, runs.get(), "rows of the old version that are left");
    assertEquals(List.of(), other.tables().get(0).building());
    refused(Reason.SCHEMA_DIFFERS, () -> old.update(new First.Person(1, "x", 1)));
  }

  private static UnaryOperator<Map<String, Object>> renamingAnd(String field, Object value) {
    return document -> {
      document.put(field, value);
      return rename(document);
    };
  }

  @Test
  void aMigrationKeepsTheKeyAndMayUseAnyNumber() {
    fill(1);
    TableOptions moving = TableOptions.none().migrate(1, renamingAnd("id", 7));
    E2dbException moved =
        refused(Reason.BAD_VALUE, () -> other.table(Renamed.Person.class, moving));
    assertTrue(moved.getMessage().contains("the row 0 the key 7"), moved::getMessage);
    TableOptions empty = TableOptions.none().migrate(1, document -> null);
    refused(Reason.BAD_VALUE, () -> other.table(Renamed.Person.class, empty));

    TableOptions ageing = TableOptions.none().migrate(1, renamingAnd("age", 30));
    assertEquals(30, other.table(Renamed.Person.class, ageing).get(0).orElseThrow().age());
  }

  @Test
  void anInterruptedMigrationIsContinuedWhileTheTableIsInUse() {
    fill(300);
    // The migration runs a first time to check that names will be unique.
    AtomicInteger left = new AtomicInteger(300 + 100);
    TableOptions failing =
        TableOptions.none()
            .migrate(
                1,
                document -> {
                  if (left.decrementAndGet() < 0) {
                    throw new IllegalStateException("the power fails");
                  }
                  return rename(document);
                });
    assertThrows(IllegalStateException.class, () -> other.table(Renamed.Person.class, failing));
    assertEquals(2, db.tables().get(0).version());
    assertEquals(
        List.of("age", "fullName"), db.tables().get(0).building().stream().sorted().toList());

    E2dbTable<Renamed.Person> people = db.table(Renamed.Person.class, renaming());
    assertEquals(300, people.all().size());
    assertEquals(250, people.findOne(Renamed.Person::fullName, "name 250").orElseThrow().id());
    assertEquals(0, db.reindex(people));
  }

  @Test
  void aMissingMigrationIsReported() {
    fill(1);
    E2dbException refusal = refused(Reason.SCHEMA_DIFFERS, () -> other.table(Renamed.Person.class));
    assertTrue(refusal.getMessage().contains("register a migration"), refusal::getMessage);
  }

  private void refusedBeforeTheTableChanges(
      Class<?> type, UnaryOperator<Map<String, Object>> wrong, String message) {
    E2dbTable<First.Person> old = db.table(First.Person.class);
    TableOptions options = TableOptions.none().migrate(1, wrong);
    for (TableOptions way : List.of(options, options.inBackground())) {
      E2dbException refusal = refused(Reason.BAD_VALUE, () -> other.table(type, way));
      assertTrue(refusal.getMessage().startsWith(message), refusal::getMessage);
      assertEquals(3, old.all().size());
    }
  }

  @Test
  void aMigrationToAnotherTypeThanThatOfTheModelIsRefused() {
    fill(3);
    String message =
        "Person.age: the migration from version 1 returns a wrong row 0: is stored as Long where"
            + " string should be";
    refusedBeforeTheTableChanges(Texts.Person.class, row -> row, message);
    refusedBeforeTheTableChanges(IndexedTexts.Person.class, row -> row, message);

    TableOptions right =
        TableOptions.none()
            .migrate(
                1,
                row -> {
                  row.put("age", row.get("age") + " years");
                  return row;
                });
    assertEquals("2 years", other.table(Texts.Person.class, right).get(2).orElseThrow().age());
  }

  @Test
  void aMigrationThatForgetsARequiredFieldIsRefused() {
    fill(3);
    refusedBeforeTheTableChanges(
        Renamed.Person.class,
        row -> row,
        "Person.fullName: the migration from version 1 returns a wrong row 0: is null but"
            + " required");
    refusedBeforeTheTableChanges(
        Housed.Person.class,
        row -> {
          row.put("home", Map.of());
          return row;
        },
        "Home.city: the migration from version 1 returns a wrong row 0: is null but required");
  }

  @Test
  void aMigrationThatMisspellsAFieldIsRefused() {
    fill(3);
    refusedBeforeTheTableChanges(
        Renamed.Person.class,
        renamingAnd("fulName", "x"),
        "Person: the migration from version 1 sets the field fulName, which the model lacks");
  }

  @Test
  void aRowThatAMigrationDoesNotExpectIsNamedBeforeTheTableChanges() {
    E2dbTable<First.Person> old = fill(300);
    old.update(new First.Person(200, null, 1));
    UnaryOperator<Map<String, Object>> careless =
        row -> {
          row.put("fullName", row.remove("name").toString());
          return row;
        };
    TableOptions options = TableOptions.none().migrate(1, careless);
    for (TableOptions way : List.of(options, options.inBackground())) {
      Throwable failure =
          assertThrows(NullPointerException.class, () -> other.table(Renamed.Person.class, way));
      assertEquals(
          "Person: the migration from version 1 fails for the row 200; correct it, and open the"
              + " table again",
          failure.getSuppressed()[0].getMessage());
      assertEquals(300, old.all().size());
    }
  }

  private static Map<String, Object> young(Map<String, Object> row) {
    row.put("age", row.get("age").equals(9L) ? 9 : "young");
    return row;
  }

  /** Switches to a migration that spoils the row -5, which an older program has just written. */
  private E2dbTable<Texts.Person> spoiled() {
    E2dbTable<First.Person> old = fill(30);
    TableOptions background =
        TableOptions.none()
            .migrate(
                1,
                row -> {
                  if (row.get("id").equals(29L)) {
                    old.upsert(new First.Person(-5, "late", 9));
                  }
                  return young(row);
                })
            .inBackground();
    E2dbTable<Texts.Person> people = db.table(Texts.Person.class, background);
    E2dbException late =
        refused(Reason.BAD_VALUE, () -> db.awaitMigration(people, Duration.ofMinutes(1)));
    assertTrue(late.getMessage().contains("a wrong row -5"), late::getMessage);
    return people;
  }

  @Test
  void aRowThatAMigrationSpoilsIsKeptForTheCorrectedOne() {
    spoiled();
    UnaryOperator<Map<String, Object>> right =
        row -> {
          row.put("age", "old");
          return row;
        };
    E2dbTable<Texts.Person> people =
        other.table(Texts.Person.class, TableOptions.none().migrate(1, right));
    assertEquals("old", people.get(-5).orElseThrow().age());
  }

  @Test
  void aRowThatAMigrationSpoilsCanBeDeleted() {
    assertTrue(spoiled().delete(-5));
    TableOptions same = TableOptions.none().migrate(1, MigrationTest::young);
    assertEquals(30, other.table(Texts.Person.class, same).all().size());
  }
}
