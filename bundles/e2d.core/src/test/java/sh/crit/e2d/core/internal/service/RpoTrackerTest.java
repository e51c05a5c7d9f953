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
    tracker.backedUp(5);
    tracker.saw(5, at(0));
    tracker.saw(5, at(9000));
    assertEquals(Optional.of(Duration.ZERO), tracker.rpo(at(9001)));

    tracker.saw(6, at(9003));
    assertEquals(Optional.of(Duration.ofSeconds(10)), tracker.rpo(at(9010)));
    assertEquals(Duration.ofSeconds(10), tracker.waited(at(9010)));
  }

  @Test
  void aNodeThatHasJustStartedKnowsTheAgeOnlyFromAnother() {
    tracker.backedUp(5);
    tracker.saw(8, at(100));
    assertEquals(Optional.empty(), tracker.rpo(at(102)));

    tracker.completeAt(at(40));
    assertEquals(Optional.of(Duration.ofSeconds(62)), tracker.rpo(at(102)));
    assertEquals(Duration.ofSeconds(2), tracker.waited(at(102)));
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
        tracker.backedUp(stored);
      }
      long age = stored + 1 < written.size() ? now - written.get(stored + 1) : 0;
      long reported = tracker.rpo(at(now)).orElseThrow().toSeconds();
      assertTrue(
          reported >= age && reported <= age * 1.1 + 2, reported + " for " + age + " at " + now);
    }
  }
}
