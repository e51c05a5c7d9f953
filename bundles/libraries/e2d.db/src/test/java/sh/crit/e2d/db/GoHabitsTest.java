package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** What users of e2db for Go are used to. */
@ExtendWith(SharedEtcd.class)
class GoHabitsTest {
  record Note(@Id @Increment long id, @Index String text) {}

  @Table("note")
  record OtherNote(@Id String text) {}

  record Order(
      @Id int id,
      @Required(nonZero = true) String name,
      @Required(nonZero = true) double amount,
      @Required(nonZero = true) List<String> parts,
      @Required(nonZero = true) Duration time,
      @Required String remark) {}

  static class Base {
    int size;
  }

  static final class Box extends Base {
    @Id int id;

    @SuppressWarnings("HidingField") // Which is what is tested.
    @Index
    String size;
  }

  private E2db db;

  @BeforeEach
  void open(E2dbConfig config) {
    db = E2db.connect(config);
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static String refused(Reason reason, Executable call) {
    E2dbException refusal = assertThrows(E2dbException.class, call);
    assertEquals(reason, refusal.reason(), refusal::toString);
    return refusal.getMessage();
  }

  @Test
  void allRowsAreDeletedHoweverMany() {
    E2dbTable<Note> notes = db.table(Note.class);
    try (BulkWriter<Note> bulk = notes.bulk()) {
      IntStream.range(0, 600).forEach(i -> bulk.insert(new Note(0, "old")));
    }
    assertEquals(600, notes.deleteAll());
    assertEquals(List.of(), notes.find(Note::text, "old"));
    assertEquals(601, notes.insert(new Note(0, "new")).id());

    db.execute(tx -> {
      assertEquals(1, notes.deleteAll());
      notes.insert(new Note(0, "newer"));
    });
    assertEquals(List.of(new Note(602, "newer")), notes.all());
  }

  @Test
  void aTableIsUsableAfterItWasDropped() {
    E2dbTable<Note> notes = db.table(Note.class);
    notes.insert(new Note(0, "old"));

    assertTrue(notes.drop());
    assertFalse(notes.drop());
    assertEquals(List.of(), db.tables());
    assertEquals(1, notes.insert(new Note(0, "new")).id());

    assertTrue(notes.drop());
    assertEquals(List.of(), notes.all());

    db.drop("note");
    refused(Reason.SCHEMA_DIFFERS, notes::all);
  }

  @Test
  void anotherModelMayTakeTheNameOfADroppedTable() {
    E2dbTable<Note> notes = db.table(Note.class);
    notes.drop();
    db.table(OtherNote.class).insert(new OtherNote("other"));
    refused(Reason.SCHEMA_DIFFERS, notes::all);
    refused(Reason.SCHEMA_DIFFERS, notes::drop);
    assertEquals(1, db.table(OtherNote.class).count());
    refused(Reason.BAD_QUERY, () -> db.execute(tx -> notes.drop()));
  }

  @Test
  void aRequiredFieldMayRefuseZero() {
    E2dbTable<Order> orders = db.table(Order.class);
    List<String> one = List.of("a");
    Duration day = Duration.ofDays(1);
    orders.insert(new Order(0, "n", 0.5, one, day, ""));
    Map.of(
            "Order.name: ", new Order(1, "", 1, one, day, ""),
            "Order.amount: ", new Order(1, "n", 0, one, day, ""),
            "Order.parts: ", new Order(1, "n", 1, List.of(), day, ""),
            "Order.time: ", new Order(1, "n", 1, one, Duration.ZERO, ""))
        .forEach((begin, row) -> {
          String why = refused(Reason.BAD_VALUE, () -> orders.insert(row));
          assertTrue(why.startsWith(begin), why);
        });
  }

  @Test
  void anOuterFieldHidesAnInheritedOneAndBothAreStored() {
    E2dbTable<Box> boxes = db.table(Box.class);
    Box box = new Box();
    box.size = "large";
    ((Base) box).size = 7;
    boxes.insert(box);

    Box read = boxes.where(Filter.eq("size", "large")).first().orElseThrow();

    assertEquals(7, ((Base) read).size);
    assertEquals(1, boxes.where(Filter.eq("Base_size", 7)).count());
  }
}
