package sh.crit.e2d.common.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class TypedTimeTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-10T12:00:00+02:00");

  private static void assertMeans(String utc, String typed) {
    assertEquals(Instant.parse("2026-03-" + utc + "Z"), TypedTime.parse(typed, NOW), typed);
  }

  @Test
  void readsAgesTimesAndDates() {
    assertMeans("10T09:50:00", "10m");
    assertMeans("10T09:50:00", "10 min ago");
    assertMeans("02T02:04:00", "2026-03-02T03:04+01");
    assertMeans("02T03:04:05", "2026-03-02t03:04:05z");
    assertMeans("02T03:04:05", "2026-03-02 03:04:05+00:00");
    assertMeans("09T08:29:55", "1d1h30m5s ago");
    assertMeans("10T07:05:00", "9:05");
    assertMeans("09T12:05:30", "14:05:30");
    assertMeans("09T11:00:00", "11:00Z");
    assertMeans("01T22:00:00", "2026-03-02");
    assertMeans("02T01:04:00", "2026-03-02 03:04");
    assertMeans("02T03:04:05.678", "2026-03-02T03:04:05.678Z");
  }

  @Test
  void refusesAnythingElse() {
    for (String typed : List.of("", "yesterday", "25:00", "1.5h", "2026-02-30", "9".repeat(30))) {
      assertThrows(IllegalArgumentException.class, () -> TypedTime.parse(typed, NOW));
    }
  }
}
