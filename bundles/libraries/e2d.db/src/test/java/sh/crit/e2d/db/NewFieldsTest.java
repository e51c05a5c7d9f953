package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sh.crit.e2d.db.testing.LoggedWarnings;
import sh.crit.e2d.db.testing.SharedEtcd;

/** What new fields read as in existing rows, and when e2db warns of that. */
@ExtendWith(SharedEtcd.class)
class NewFieldsTest {
  @Table("users")
  record First(@Id long id, String mail) {}

  @Table("users")
  record Added(@Id long id, String mail, String phone) {}

  @Table("users")
  record Removed(@Id long id) {}

  @Table("users")
  record Renamed(@Id long id, String email) {}

  @Table("users")
  record OtherType(@Id long id, int age) {}

  @Table(value = "users", version = 2)
  record Migrated(@Id long id, String email) {}

  @Table("users")
  static class Defaults {
    @Id long id;
    String mail = "";
    @Index String plan = "free";
    @Index int seats = 5;
    short logins;
    Optional<String> phone = Optional.empty();
    NewPart part;
  }

  @Table(value = "users", version = 2)
  static final class MigratedDefaults extends Defaults {}

  record Part(String name) {}

  static final class NewPart {
    String title;
    int count = 1;
  }

  @Table("orders")
  record Order(@Id long id, Map<String, List<Part>> parts) {}

  @Table("orders")
  record NewOrder(@Id long id, Map<String, ? extends List<NewPart>> parts) {}

  private E2db db;

  @BeforeEach
  void connect(E2dbConfig config) {
    db = E2db.connect(config);
    db.table(First.class).insert(new First(100, "ann@example.org"));
  }

  @AfterEach
  void close() {
    db.close();
  }

  private List<String> warnedFields(Class<?> type) {
    return warnedFields(type, TableOptions.none());
  }

  private List<String> warnedFields(Class<?> type, TableOptions options) {
    return LoggedWarnings.of(() -> db.table(type, options)).stream()
        .map(line -> line.substring(line.indexOf('.') + 1, line.indexOf(':')))
        .toList();
  }

  private static TableOptions migration(UnaryOperator<Map<String, Object>> step) {
    return TableOptions.none().migrate(1, step);
  }

  @Test
  void initialValuesAreReportedOnceAndRowsAgreeWithQueries() {
    assertEquals(List.of("plan", "seats"), warnedFields(Defaults.class));
    assertEquals(List.of(), warnedFields(Defaults.class));
    E2dbTable<Defaults> users = db.table(Defaults.class);
    Defaults row = users.where(Filter.eq("seats", 0)).list().get(0);
    assertEquals(0, row.seats);
    assertNull(row.plan);
    assertEquals(List.of(), users.where(Filter.eq("plan", "free")).list());
  }

  @Test
  void onlyFieldsThatAMigrationOmitsAreReported() {
    TableOptions options = migration(row -> Map.of("id", row.get("id"), "plan", "free"));
    assertEquals(List.of("seats"), warnedFields(MigratedDefaults.class, options));
  }

  @Test
  void aRenameIsReportedOnceAndCanStillBeMigrated() {
    assertEquals(List.of("mail"), warnedFields(Renamed.class));
    assertEquals(List.of(), warnedFields(First.class));
    assertEquals(List.of(), warnedFields(Renamed.class));
    db.table(Renamed.class).update(new Renamed(100, null));
    TableOptions options = migration(row -> Map.of("id", row.get("id"), "email", row.get("mail")));
    assertEquals(List.of(), warnedFields(Migrated.class, options));
    assertEquals("ann@example.org", db.table(Migrated.class).get(100).orElseThrow().email());
  }

  @Test
  void aRenameOfARarelySetFieldIsReported() {
    E2dbTable<First> users = db.table(First.class);
    for (int id = 1; id < 10; id++) {
      users.insert(new First(id, id == 6 ? "bob@example.org" : null));
    }
    assertEquals(List.of("mail"), warnedFields(Renamed.class));
  }

  @Test
  void fieldsInCollectionsAreReported() {
    db.table(Order.class).insert(new Order(1, Map.of("box", List.of(new Part("bolt")))));
    assertEquals(List.of("parts.count", "parts.name"), warnedFields(NewOrder.class));
  }

  @Test
  void additionsRollbacksAndRemovalsAreSilent() {
    for (Class<?> release : List.of(Added.class, First.class, Removed.class, OtherType.class)) {
      assertEquals(List.of(), warnedFields(release));
    }
  }

  @Test
  void aFieldThatAnEarlierReleaseRemovedIsNoRename() {
    E2dbTable<Removed> users = db.table(Removed.class);
    for (int id = 1; id <= 3; id++) {
      users.insert(new Removed(id));
    }
    assertEquals(List.of(), warnedFields(Renamed.class));
  }

  @Test
  void aRenameThatHidesNoValueIsSilent() {
    db.table(First.class).update(new First(100, null));
    assertEquals(List.of(), warnedFields(Renamed.class));
  }
}
