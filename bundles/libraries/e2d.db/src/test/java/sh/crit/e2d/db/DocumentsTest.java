package sh.crit.e2d.db;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.testing.SharedEtcd;

/** Tables that are read by their descriptions. */
@ExtendWith(SharedEtcd.class)
class DocumentsTest {
  enum Color {
    RED,
    BLUE
  }

  record Part(String name, int weight) {}

  record Maker(String city, Optional<Integer> since) {}

  @Table("things")
  @Index(
      fields = {"maker.city", "color"},
      holds = Index.Holds.KEY)
  @Index(fields = "dealer.city")
  record Thing(
      @Id String shelf,
      @Id int place,
      @Index Color color,
      @Index List<String> tags,
      @Encrypted @Index String price,
      List<Part> parts,
      Map<String, Double> sizes,
      boolean sold,
      Instant made,
      Maker maker,
      Optional<Maker> dealer) {}

  @Encrypted
  record Note(@Id long id, @Index String text) {}

  private E2db db;
  private Documents things;

  @BeforeEach
  void fill(E2dbConfig config) {
    db = E2db.connect(config);
    TableOptions options = TableOptions.none().withSecrets(Secret.of("0123456789".repeat(4)));
    E2dbTable<Thing> table = db.table(Thing.class, options);
    table.insert(thing(1, Color.RED, "Oslo"));
    table.insert(thing(2, Color.BLUE, "Oslo"));
    table.insert(thing(3, Color.BLUE, "Rome"));
    db.table(Note.class, options).insert(new Note(7, "hush"));
    things = db.documents("things");
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static Thing thing(int place, Color color, String city) {
    return new Thing(
        "top",
        place,
        color,
        List.of("old", "no" + place),
        "12.50",
        List.of(new Part("leg", 3)),
        Map.of("height", 1.5),
        place == 3,
        Instant.EPOCH.plusSeconds(place),
        new Maker(city, Optional.empty()),
        Optional.of(new Maker("Bern", Optional.of(place))).filter(one -> place < 3));
  }

  private List<Object> places(String field, String value) {
    return things.find(Map.of(field, value), 10).stream().map(one -> one.get("place")).toList();
  }

  private static void refused(String words, Executable work) {
    E2dbException refusal = assertThrows(E2dbException.class, work);
    assertEquals(Reason.BAD_QUERY, refusal.reason(), refusal::toString);
    assertTrue(refusal.getMessage().contains(words), refusal::getMessage);
  }

  @Test
  void documentsDoNotShowEncryptedValues() {
    Map<String, Object> row = things.get("top", "2").orElseThrow();
    assertEquals(
        List.of(
            "shelf", "place", "color", "tags", "price", "parts", "sizes", "sold", "made", "maker",
            "dealer"),
        List.copyOf(row.keySet()));
    assertEquals(Documents.ENCRYPTED, row.get("price"));
    assertEquals("BLUE", row.get("color"));
    assertEquals(Map.of("city", "Oslo"), row.get("maker"));
    assertEquals(Optional.empty(), things.get("top", "4"));
    assertEquals(3, things.count());
    assertEquals(List.of("price"), things.info().encrypted());
  }

  @Test
  void rowsAreFoundByValuesOfEveryType() {
    assertEquals(List.of(2L, 3L), places("color", "BLUE"));
    assertEquals(List.of(3L), places("place", "3"));
    assertEquals(List.of(2L), places("tags", "no2"));
    assertEquals(List.of(3L), places("sold", "true"));
    assertEquals(List.of(1L), places("made", "1970-01-01T00:00:01Z"));
    // In the order of the index with the color.
    assertEquals(List.of(2L, 1L), places("maker.city", "Oslo"));
    assertEquals(List.of(1L, 2L, 3L), places("sizes.height", "1.5"));
    assertEquals(List.of(1L, 2L), places("dealer.city", "Bern"));
    assertEquals(List.of(2L), places("dealer.since", "2"));
    assertEquals(1, things.find(Map.of("maker.city", "Oslo", "color", "BLUE"), 10).size());
    assertEquals(2, things.find(Map.of(), 2).size());
  }

  @Test
  void onlyKeysOfEncryptedTablesAreShown() {
    Documents notes = db.documents("note");
    Map<String, Object> row = Map.of(Documents.KEY, "a7", Documents.ROW, Documents.ENCRYPTED);
    assertEquals(List.of(row), notes.find(Map.of(), 10));
    assertEquals(Optional.of(row), notes.get("7"));
    refused("note.text: is encrypted", () -> notes.find(Map.of("text", "hush"), 10));
  }

  @Test
  void invalidQueriesAreRefusedWithARemedy() {
    refused("the tables are [note, things]", () -> db.documents("thing").get("1"));
    refused("price: is encrypted", () -> places("price", "12.50"));
    refused("there is no such field", () -> places("prize", "1"));
    refused("is int32, and 'two' is not one", () -> places("place", "two"));
    refused("specify one of them", () -> places("maker", "Oslo"));
    refused("its key has 2 values", () -> things.get("top"));
  }
}
