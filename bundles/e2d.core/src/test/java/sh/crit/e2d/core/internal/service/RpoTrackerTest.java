package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RpoTrackerTest {
  private final RpoTracker tracker = new RpoTracker();

  private static long at(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void anIdleClusterLacksNothingHoweverOldItsBackupIs() {

    tracker.saw(5, at(0));
    tracker.saw(5, at(9000));
    assertEquals(Optional.of(Duration.ZERO), tracker.rpo(5, at(9001)));

    tracker.saw(6, at(9003));
    assertEquals(Optional.of(Duration.ofSeconds(10)), tracker.rpo(5, at(9010)));
    assertEquals(Duration.ofSeconds(10), tracker.waited(5, at(9010)));
  }

  @Test
  void aNodeThatHasJustStartedKnowsTheAgeOnlyFromAnother() {

    tracker.saw(8, at(100));
    assertEquals(Optional.empty(), tracker.rpo(5, at(102)));

    tracker.heard(4, at(40));
    assertEquals(Optional.of(Duration.ofSeconds(62)), tracker.rpo(5, at(102)));
    assertEquals(Duration.ofSeconds(2), tracker.waited(5, at(102)));
  }

  @Test
  void neitherALostBackupNorARollbackLeavesItAtZero() {
    tracker.saw(5, at(0));
    tracker.saw(90, at(10));
    assertEquals(Optional.of(Duration.ZERO), tracker.rpo(90, at(20)));
    assertEquals(Optional.of(Duration.ofSeconds(20)), tracker.rpo(5, at(20)));

    tracker.saw(7, at(30));
    assertEquals(Optional.of(Duration.ZERO), tracker.rpo(7, at(31)));
    tracker.saw(8, at(33));
    assertEquals(Optional.of(Duration.ofSeconds(5)), tracker.rpo(7, at(35)));
  }

  @Test
  void theAgeIsNeverTooLowAndStaysCloseThroughLongOutages() {
    Random random = new Random(110);
    List<Long> written = new ArrayList<>(List.of(0L));
    int stored = 0;
    tracker.saw(0, at(0));
    for (long now = 1; now < 20_000; now++) {
      if (random.nextBoolean()) {
        written.add(now);
      }
      tracker.saw(written.size() - 1, at(now));
      if (random.nextInt(now < 10_000 ? 10 : 4000) == 0) {
        stored = random.nextInt(stored, written.size());
      }
      long age = stored + 1 < written.size() ? now - written.get(stored + 1) : 0;
      long reported = tracker.rpo(stored, at(now)).orElseThrow().toSeconds();
      assertTrue(
          reported >= age && reported <= age * 1.1 + 2, reported + " for " + age + " at " + now);
    }
  }
}
