package sh.crit.e2d.web.internal.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimelineStoreTest {
  private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");
  private static final long HOUR = 3_600_000;

  @TempDir Path dir;

  private TimelineStore open() {
    return new TimelineStore(dir.resolve("history"), Runnable::run);
  }

  private static TimelinePoint point(long ago) {
    return new TimelinePoint(NOW.toEpochMilli() - ago, 2L, 1L, 0.5, null, null);
  }

  private static TimelineEvent event(long ago, String kind, String text, String outcome) {
    return new TimelineEvent(NOW.toEpochMilli() - ago, "n1", kind, text, "", outcome);
  }

  @Test
  void theLastDaySurvivesARestartWithTheStateInWhichItBegan() {
    List<TimelineEvent> kept =
        List.of(
            event(26 * HOUR, TimelineEvent.STATE, "fine", ""),
            event(HOUR, TimelineEvent.ORDER, "defrag", "done"));
    TimelineStore before = open();
    before.add(point(25 * HOUR));
    before.add(point(HOUR));
    before.add(event(27 * HOUR, TimelineEvent.STATE, "waiting", ""));
    before.add(event(27 * HOUR, TimelineEvent.DECISION, "found", ""));
    before.add(event(HOUR, TimelineEvent.ORDER, "defrag", ""));
    kept.forEach(before::add);

    assertEquals(List.of(point(HOUR)), open().points(NOW));
    assertEquals(kept, open().events(NOW));
  }

  @Test
  void tornAndForeignLinesCostOnlyThemselves() throws IOException {
    open().add(point(2 * HOUR));
    Files.write(
        dir.resolve("history/points.jsonl"),
        "[]\n\u00ff\0\nnull\n{\"time\":17".getBytes(ISO_8859_1),
        StandardOpenOption.APPEND);

    open().add(point(HOUR));

    assertEquals(List.of(point(2 * HOUR), point(HOUR)), open().points(NOW));
  }

  @Test
  void afterTheClockWasSetBackTheLaterPointsCount() {
    TimelineStore timeline = open();
    Stream.of(3 * HOUR, -HOUR, 2 * HOUR).map(TimelineStoreTest::point).forEach(timeline::add);

    assertEquals(List.of(point(3 * HOUR), point(2 * HOUR)), timeline.points(NOW));
  }

  @Test
  void aFloodOfEventsStaysWithinTwoMegabytesAndCostsNoPoint() throws IOException {
    TimelineStore timeline = open();
    timeline.add(point(HOUR));
    for (int i = 6000; i > 0; i--) {
      timeline.add(event(i, TimelineEvent.DECISION, "x".repeat(5000), ""));
    }

    try (Stream<Path> files = Files.list(dir.resolve("history"))) {
      assertTrue(files.mapToLong(file -> file.toFile().length()).sum() <= (2 << 20) + 100);
    }
    List<TimelineEvent> events = timeline.events(NOW);
    assertEquals(NOW.toEpochMilli() - 1, events.get(events.size() - 1).time());
    assertEquals(List.of(point(HOUR)), timeline.points(NOW));
  }

  @Test
  void aDataDirectoryThatIsGoneIsNotMadeAgain() {
    new TimelineStore(dir.resolve("gone/history"), Runnable::run).add(point(HOUR));

    assertFalse(Files.exists(dir.resolve("gone")));
  }

  @Test
  void theClusterTokenInEventsOfAnEarlierVersionIsNotShown(@TempDir Path earlier) throws Exception {
    String rest = "-7d4bcd0c-d4fd-4f6a-9cba-5c6419edf289-1";
    Files.writeString(
        earlier.resolve("events.jsonl"),
        "{\"time\":1,\"text\":\"found cluster my-token%s of n1\"}\n".formatted(rest));

    assertEquals(
        "found cluster e2d" + rest + " of n1",
        new TimelineStore(earlier, Runnable::run).events(Instant.EPOCH).get(0).text());
  }
}
