package sh.crit.e2d.db.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Table;
import sh.crit.e2d.db.codec.DocumentCodec;
import sh.crit.e2d.db.internal.model.ModelReader;

/** Rows that are parsed together give what each of them gives alone, or are refused. */
class JointReadingTest {
  record Inner(String name, int count) {}

  @Table(value = "rows", version = 2)
  record Row(
      @Id long id,
      String text,
      double real,
      boolean truth,
      Optional<Instant> when,
      List<Inner> list,
      Set<Long> set,
      Map<String, List<String>> map,
      Inner inner) {}

  private static final int[] CHARACTERS = "a \"\\/\n\t\u0001ä€😀{}[],:".codePoints().toArray();
  private static final long[] NUMBERS = {
    0, 7, -1, 999_999_999_999_999_999L, Long.MIN_VALUE, Long.MAX_VALUE
  };
  private static final double[] REALS = {0, -0.0, 1e-300, 1.5e300, 3, Double.NEGATIVE_INFINITY};
  private static final String DAMAGE = "0123-+.eE\"\\,:{}[] ntu\n";

  private final Random random = new Random(19);
  private final RowCodec codec =
      new RowCodec(
          ModelReader.read(Row.class, Map.of()),
          DocumentCodec.json(),
          new Sealer(List.of()),
          Map.of());

  private String text() {
    int length = random.nextInt(6);
    int[] points = random.ints(length, 0, CHARACTERS.length).map(i -> CHARACTERS[i]).toArray();
    return new String(points, 0, length);
  }

  private <T> T orNull(T value) {
    return random.nextBoolean() ? value : null;
  }

  private Inner inner() {
    return new Inner(orNull(text()), random.nextInt());
  }

  private Row row() {
    return new Row(
        NUMBERS[random.nextInt(NUMBERS.length)],
        orNull(text()),
        REALS[random.nextInt(REALS.length)],
        random.nextBoolean(),
        Optional.ofNullable(orNull(Instant.ofEpochMilli(random.nextInt()))),
        orNull(List.of(inner(), inner()).subList(0, random.nextInt(3))),
        orNull(Set.of(random.nextLong())),
        orNull(random.nextBoolean() ? Map.of() : Map.of(text(), List.of(text()))),
        orNull(inner()));
  }

  private ByteString bytes(Row row) {
    return codec.encode("", ByteString.EMPTY, codec.document(row));
  }

  /** Reads it after another row; empty if it is refused. */
  private Optional<Object> jointly(ByteString row) {
    try {
      List<ByteString> places = List.of(ByteString.EMPTY, ByteString.EMPTY);
      return Optional.of(codec.object(codec.decodeAll(places, List.of(bytes(row()), row)).get(1)));
    } catch (E2dbException e) {
      // Damage to the version makes it a row of another model.
      assertTrue(e.reason() == Reason.BAD_DATA || e.reason() == Reason.SCHEMA_DIFFERS, e::toString);
      return Optional.empty();
    }
  }

  @Test
  void readsWhatItsModelWrites() {
    for (int i = 0; i < 2000; i++) {
      Row row = row();
      assertEquals(Optional.of(row), jointly(bytes(row)));
    }
  }

  @Test
  void acceptsNothingThatIsReadOtherwiseAlone() {
    int accepted = 0;
    for (int i = 0; i < 10_000; i++) {
      ByteString whole = bytes(row());
      int at = random.nextInt(whole.size());
      int other =
          random.nextBoolean() ? random.nextInt() : DAMAGE.charAt(random.nextInt(DAMAGE.length()));
      ByteString damaged =
          whole
              .substring(0, at)
              .concat(ByteString.copyFrom(new byte[] {(byte) other}, 0, random.nextInt(2)))
              .concat(whole.substring(at + random.nextInt(2)));

      Optional<Object> joint = jointly(damaged);

      if (joint.isPresent() && !damaged.equals(whole)) {
        assertEquals(codec.object(codec.decode(damaged)), joint.get(), damaged::toStringUtf8);
        accepted++;
      }
    }
    assertTrue(accepted > 200, accepted + " were compared");
  }

  @Test
  void acceptsNoPartOfARow() {
    for (int i = 0; i < 20; i++) {
      ByteString whole = bytes(row());
      for (int size = 0; size < whole.size(); size++) {
        assertEquals(Optional.empty(), jointly(whole.substring(0, size)));
      }
    }
  }

  @Test
  void readsUnknownAndReorderedFields() {
    for (String row :
        List.of("{\"_v\":2,\"id\":1,\"newer\":2}", "{\"_v\":2,\"text\":\"\",\"id\":1}")) {
      assertEquals(1, ((Row) jointly(ByteString.copyFromUtf8(row)).orElseThrow()).id(), row);
    }
  }
}
