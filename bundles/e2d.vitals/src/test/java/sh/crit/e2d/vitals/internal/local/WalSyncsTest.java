package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Measurements.Timers;

class WalSyncsTest {
  private long now;
  private double seconds;
  private int count;
  private final WalSyncs wal = new WalSyncs(Timers.DEFAULT, () -> now);

  private long after(int... syncMillis) {
    for (int millis : syncMillis) {
      now += 1000;
      seconds += millis / 1000.0;
      count++;
      wal.measure(
          count,
          () -> true,
          () -> List.of(WalSyncs.METRICS.get(0) + seconds, WalSyncs.METRICS.get(1) + count));
    }
    return wal.medianMillis();
  }

  @Test
  void showsOnlySlownessThatLasts() {
    assertEquals(Measurements.UNKNOWN, after(2, 900));
    assertEquals(2, after(2, 2, 2, 2, 900));
    assertEquals(200, after(200, 200));
    now += 10_000;
    assertEquals(Measurements.UNKNOWN, wal.medianMillis());
  }

  @Test
  void leavesAnEtcdAloneThatDoesNotWrite() {
    after(2);
    now += 60_000;
    wal.measure(
        count,
        () -> false,
        () -> {
          throw new AssertionError("asked for metrics");
        });
  }
}
