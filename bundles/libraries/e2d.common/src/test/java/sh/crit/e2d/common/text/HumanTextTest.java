package sh.crit.e2d.common.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HumanTextTest {
  @ParameterizedTest
  @CsvSource({"0,0 B", "1023,1023 B", "1024,1.0 KiB", "1572864,1.5 MiB", "2147483648,2.0 GiB"})
  void formatsSizes(long bytes, String text) {
    assertEquals(text, HumanText.size(bytes));
  }

  @ParameterizedTest
  @CsvSource({
    "PT0S,0 s",
    "PT0.042S,42 ms",
    "PT119.9S,119 s",
    "PT2M,2 min",
    "PT119M,119 min",
    "PT47H,47 h",
    "P89DT23H,89 days"
  })
  void formatsDurations(Duration time, String text) {
    assertEquals(text, HumanText.duration(time));
  }

  @Test
  void showsATimeToTheSecondWithItsAge() {
    Instant time = Instant.parse("2026-12-27T05:30:00.051227432Z");

    assertEquals("2026-12-27T05:30:00Z (2 min ago)", HumanText.time(time, time.plusSeconds(130)));
    assertEquals("2026-12-27T05:30:00Z (0 s ago)", HumanText.time(time, time.minusMillis(1)));
    assertEquals(
        "2026-12-27T05:30:00Z (in 89 days)", HumanText.time(time, time.minus(Duration.ofDays(89))));
    assertEquals("2026-12-27T05:30:00Z (0 s ago)", HumanText.time(time, time.minusSeconds(1)));
  }

  @Test
  void removesFractionsFromSentences() {
    assertEquals(
        "of 2026-12-27T05:30:56Z, not (2026-12-27T05:30:57Z)",
        HumanText.withoutFractions(
            "of 2026-12-27T05:30:56.051227432Z, not (2026-12-27T05:30:57.9Z)"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"run e2d undelete --at %s", "«a %s»", "the key %s", "/log/%s", "%s (3 B)"})
  void keepsCommandsAndKeysExact(String pattern) {
    String text = pattern.formatted("2026-12-27T05:30:56.051Z");

    assertEquals(text, HumanText.withoutFractions(text));
  }

  @Test
  void onlyOneIsSingular() {
    assertEquals("0 voters", HumanText.count(0, "voter"));
    assertEquals("1 voter", HumanText.count(1, "voter"));
    assertEquals("1 node is", HumanText.count(1, "node is", "nodes are"));
    assertEquals("3 nodes are", HumanText.count(3, "node is", "nodes are"));
    assertEquals("1 key", HumanText.keys(1));
    assertEquals("12,000 keys", HumanText.keys(12_000));
  }
}
