package sh.crit.e2d.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.OffsetDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MaintenanceWindowTest {
  /** 3 January 2026 is a Saturday. Berlin's clocks change on 29 March and 25 October. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "02:00-04:00 | 2026-01-05T02:00Z | 2026-01-05T04:00Z",
        "Daily 02:00-04:00 | 2026-01-05T02:00Z | 2026-01-05T04:00Z",
        "Sat 23:00-01:00 | 2026-01-03T23:00Z | 2026-01-04T01:00Z",
        "Sat 22:00-00:00 -05:00 | 2026-01-04T03:00Z | 2026-01-04T05:00Z",
        "Sat-Mon 00:00-24:00 | 2026-01-03T00:00Z | 2026-01-06T00:00Z",
        "Sun 02:00-03:00 Europe/Berlin | 2026-03-29T01:00Z | 2026-03-29T02:00Z",
        "Sun 01:00-04:00 Europe/Berlin | 2026-03-29T00:00Z | 2026-03-29T02:00Z",
        "Sun 02:00-03:00 Europe/Berlin | 2026-10-25T00:00Z | 2026-10-25T02:00Z"
      })
  void opensAndCloses(String text, OffsetDateTime opening, OffsetDateTime closing) {
    MaintenanceWindow window = MaintenanceWindow.parse(text);
    Instant opens = opening.toInstant();
    Instant closes = closing.toInstant();
    assertFalse(window.contains(opens.minusMillis(1)));
    assertTrue(window.contains(opens));
    assertTrue(window.contains(closes.minusMillis(1)));
    assertFalse(window.contains(closes));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " saturday, SUNDAY  2:00 - 4:00 europe/berlin\r\n",
        "Sat - Sun, 02:00–04:00 Europe/Berlin",
        "Sat..Sun\t02:00-04:00 Europe/Berlin",
        "Sun Sat 02:00-04:00 Europe/Berlin"
      })
  void acceptsWhatPeopleType(String text) {
    assertEquals(
        MaintenanceWindow.parse("Sat,Sun 02:00-04:00 Europe/Berlin"),
        MaintenanceWindow.parse(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | expected",
        "0 2 * * 6 | expected",
        "02:00-02:00 | empty",
        "24:00-02:00 | use 00:00",
        "02:60-04:00 | 02:60 is not",
        "02:00-24:01 | 24:01 is not",
        "S 02:00-04:00 | not a day",
        "Mon- 02:00-04:00 | not a day",
        "2:00-4:00 pm | not a time zone"
      })
  void explainsMistakes(String text, String words) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> MaintenanceWindow.parse(text))
            .getMessage();
    assertTrue(message.contains(words), message);
  }
}
