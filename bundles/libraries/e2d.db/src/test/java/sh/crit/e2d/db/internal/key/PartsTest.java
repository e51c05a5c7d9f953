package sh.crit.e2d.db.internal.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order of parts is the order of the values, alone and before other parts. */
class PartsTest {
  private static final long SEED = 20_261_124;
  private static final int PAIRS = 4000;

  private final Random random = new Random(SEED);

  private <V> void sorts(
      List<V> special, Supplier<V> any, Comparator<V> order, Function<V, ByteString> part) {
    List<V> values = new ArrayList<>(special);
    Stream.generate(any).limit(PAIRS / 40).forEach(values::add);
    for (int i = 0; i < PAIRS; i++) {
      V a = values.get(random.nextInt(values.size()));
      V b = values.get(random.nextInt(values.size()));
      int expected = Integer.signum(order.compare(a, b));
      assertEquals(expected, sign(part.apply(a), part.apply(b)), () -> a + " and " + b);
      ByteString behind = Parts.number(random.nextInt(3) - 1);
      ByteString other = Parts.number(random.nextInt(3) - 1);
      if (expected != 0) {
        assertEquals(
            expected,
            sign(
                KeyBytes.join(List.of(part.apply(a), behind)),
                KeyBytes.join(List.of(part.apply(b), other))),
            () -> a + " and " + b + " with parts behind");
      }
    }
  }

  private static int sign(ByteString a, ByteString b) {
    return Integer.signum(KeyBytes.ORDER.compare(a, b));
  }

  private static int byCodePoint(String a, String b) {
    int[] left = a.codePoints().toArray();
    int[] right = b.codePoints().toArray();
    return java.util.Arrays.compare(left, right);
  }

  private String anyText() {
    String alphabet = "\0\u0001 !\"#$%&'()*+,-./09:;AZ[az{~\u007f\u0080\u00e9\uffff\ue000";
    StringBuilder text = new StringBuilder();
    for (int length = random.nextInt(5); length > 0; length--) {
      if (random.nextInt(10) == 0) {
        text.appendCodePoint(0x10000 + random.nextInt(1000));
      } else {
        text.append(alphabet.charAt(random.nextInt(alphabet.length())));
      }
    }
    return text.toString();
  }

  @Test
  void texts() {
    sorts(
        List.of("", "a", "a+", "a,", "ab", "a b"),
        this::anyText,
        PartsTest::byCodePoint,
        Parts::text);
    assertEquals("jim@example.org", Parts.text("jim@example.org").toStringUtf8());
    assertEquals("New,20York,2C,20NY", Parts.text("New York, NY").toStringUtf8());
    assertEquals(-1, sign(Parts.NULL, Parts.text("")));
  }

  @Test
  void wholeNumbers() {
    sorts(
        List.of(0L, 1L, -1L, 9L, 10L, -9L, -10L, 99L, 100L, Long.MAX_VALUE, Long.MIN_VALUE),
        () -> random.nextLong() >> random.nextInt(64),
        Comparator.naturalOrder(),
        Parts::number);
    assertEquals("b42", Parts.number(42).toStringUtf8());
    assertEquals("a0", Parts.number(0).toStringUtf8());
    assertEquals("Y57", Parts.number(-42).toStringUtf8());
  }

  @Test
  void decimals() {
    sorts(
        Stream.of("0", "0.00", "1", "1.0", "-1", "0.1", "-0.12", "-0.123", "1e30", "-1e30", "1e-30")
            .map(BigDecimal::new)
            .toList(),
        () ->
            new BigDecimal(new BigInteger(random.nextInt(80), random), random.nextInt(40) - 20)
                .multiply(random.nextBoolean() ? BigDecimal.ONE : BigDecimal.ONE.negate()),
        Comparator.naturalOrder(),
        Parts::decimal);
  }

  @Test
  void floatingPointNumbers() {
    sorts(
        List.of(
            0.0,
            1.0,
            -1.0,
            Double.MIN_VALUE,
            Double.MAX_VALUE,
            Double.NEGATIVE_INFINITY,
            Double.POSITIVE_INFINITY),
        () -> (random.nextDouble() - 0.5) * Math.pow(10, random.nextInt(600) - 300),
        Comparator.naturalOrder(),
        Parts::floating);
    assertEquals(Parts.floating(0.0), Parts.floating(-0.0));
    assertThrows(IllegalArgumentException.class, () -> Parts.floating(Double.NaN));
  }

  @Test
  void times() {
    Supplier<Instant> any =
        () -> Instant.ofEpochSecond(random.nextInt(), random.nextInt(3) * 499_999_999L);
    sorts(List.of(Instant.EPOCH), any, Comparator.naturalOrder(), Parts::instant);
    sorts(
        List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofNanos(1)),
        () -> Duration.ofSeconds(random.nextInt(200) - 100, random.nextInt(2_000_000_000)),
        Comparator.naturalOrder(),
        Parts::duration);
    sorts(
        List.of(LocalTime.MIN, LocalTime.MAX),
        () -> LocalTime.ofNanoOfDay(random.nextInt(86_400) * 1_000_000_000L + random.nextInt(3)),
        Comparator.naturalOrder(),
        Parts::time);
    sorts(
        List.of(LocalDate.of(0, 1, 1), LocalDate.of(9999, 12, 31)),
        () -> LocalDate.ofEpochDay(random.nextInt(100_000)),
        Comparator.naturalOrder(),
        Parts::date);
    assertEquals(
        "2026-11-24T08:00:00.000000005Z",
        Parts.instant(Instant.parse("2026-11-24T08:00:00.000000005Z")).toStringUtf8());
    assertEquals(
        "2026-11-24T08:00:00.000000000",
        Parts.dateTime(LocalDateTime.of(2026, 11, 24, 8, 0)).toStringUtf8());
    assertThrows(
        IllegalArgumentException.class,
        () -> Parts.instant(Instant.parse("-0001-01-01T00:00:00Z")));
  }

  @Test
  void partsAreJoinedWithEscapes() {
    ByteString key = KeyBytes.join(List.of(Parts.text("a+b"), Parts.NULL, Parts.number(7)));
    assertEquals("a,2Bb++a7", key.toStringUtf8());
  }
}
