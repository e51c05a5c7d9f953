package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AwakeClockTest {
  @Test
  void leavesOutASuspension() {
    AtomicLong seconds = new AtomicLong(7);
    AwakeClock clock = new AwakeClock(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
    seconds.addAndGet(3);
    assertEquals(3000, clock.millis());
    seconds.addAndGet(60);
    assertEquals(3000, clock.millis());
  }
}
