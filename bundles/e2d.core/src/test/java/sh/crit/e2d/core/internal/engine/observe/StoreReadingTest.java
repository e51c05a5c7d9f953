package sh.crit.e2d.core.internal.engine.observe;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StoreReadingTest {
  private final StoreReading reading = new StoreReading();

  @Test
  void onlySilenceCountsAndNotTheTimeInAll() {
    for (int minute = 0; minute <= 300; minute += 20) {
      assertFalse(reading.hangs(true, minute, MINUTES.toNanos(minute)));
    }
    assertFalse(reading.hangs(true, 300, MINUTES.toNanos(330)));
    assertTrue(reading.hangs(true, 300, MINUTES.toNanos(331)));
    assertFalse(reading.hangs(true, 301, MINUTES.toNanos(332)));
  }

  @Test
  void theTimeBeginsWithTheReading() {
    assertFalse(reading.hangs(false, 0, 0));
    assertFalse(reading.hangs(true, 0, MINUTES.toNanos(100)));
    assertTrue(reading.hangs(true, 0, MINUTES.toNanos(131)));
    assertFalse(reading.hangs(false, 0, MINUTES.toNanos(132)));
  }
}
