package sh.crit.e2d.vitals.internal.content;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.vitals.internal.content.SliceQuestions.Match;

class ScanScheduleTest {
  private final AtomicLong seconds = new AtomicLong();
  private final ScanSchedule schedule =
      new ScanSchedule(() -> TimeUnit.SECONDS.toNanos(seconds.get()));

  /** Returns the seconds from one scan to the next, in each of which these answers are given. */
  private long pauseAfter(boolean compared, Match... answers) {
    schedule.begin();
    schedule.end(compared);
    long begin = seconds.get();
    while (!schedule.isDue()) {
      seconds.incrementAndGet();
      Stream.of(answers).forEach(schedule::answered);
    }
    return seconds.get() - begin;
  }

  @Test
  void scansOfOthersPutOffTheOwnOneUnlessTheyFindSomething() {
    assertEquals(6, pauseAfter(true) / 60);
    assertEquals(60, pauseAfter(true, Match.SAME) / 60);
    assertEquals(6, pauseAfter(true, Match.DIFFERENT, Match.SAME) / 60);
    assertEquals(5, pauseAfter(true, Match.DAMAGED));
  }

  @Test
  void aCopyScansAfterGrowingPausesUntilItHasAVote() {
    schedule.awaitsVote(true);
    assertEquals(
        List.of(5L, 10L, 20L, 40L, 80L, 160L, 320L, 360L),
        Stream.generate(() -> pauseAfter(true, Match.SAME)).limit(8).toList());
    schedule.awaitsVote(false);
    assertEquals(60, pauseAfter(true, Match.SAME) / 60);
  }

  @Test
  void aLongScanIsFollowedByTheWholePause() {
    schedule.begin();
    seconds.addAndGet(900);
    schedule.end(true);
    seconds.addAndGet(359);
    assertFalse(schedule.isDue());
    seconds.addAndGet(60);
    assertTrue(schedule.isDue());
  }

  @Test
  void aScanWithoutAResultIsRepeated() {
    assertEquals(
        List.of(5L, 10L, 20L, 40L, 40L),
        Stream.generate(() -> pauseAfter(false)).limit(5).toList());
  }
}
