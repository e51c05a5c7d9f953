package sh.crit.e2d.db.internal.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.internal.model.ModelReader;

/** The recorded progress of work on a table. */
class DescriptionTest {
  record Row(@Id int id) {}

  record Part(String name) {}

  record Whole(@Id int id, List<Part> parts) {}

  private static Description at(String index, String reached) {
    return Description.of(ModelReader.read(Row.class, Map.of()), "json")
        .with(List.of(index), List.of(), Optional.of(reached));
  }

  @Test
  void descriptionsOfTheFirstFormatAreRead() {
    Description now = Description.of(ModelReader.read(Whole.class, Map.of()), "json");
    String first = now.encode().toStringUtf8().replace("list<object>", "list<{name:string}>");
    assertEquals(now, Description.decode("whole", ByteString.copyFromUtf8(first)));
  }

  @Test
  void progressIsRecordedOnlyForTheSameWork() {
    Description begun = at("old", "");
    assertEquals(Optional.of(at("old", "a7")), at("old", "a3").reached(begun, "a7"));
    // Another program has added an index meanwhile, which lacks the rows up to there.
    assertEquals(Optional.empty(), at("new", "").reached(begun, "a7"));
    Description done = begun.with(List.of("old"), List.of(), Optional.empty());
    assertEquals(Optional.empty(), done.reached(begun, "a7"));
  }
}
