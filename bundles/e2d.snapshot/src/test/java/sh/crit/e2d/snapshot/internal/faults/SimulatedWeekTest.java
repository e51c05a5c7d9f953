package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The week at a small scale. The command {@code itests/checks/week} plays it at full size. */
@ExtendWith(Quiet.class)
class SimulatedWeekTest {
  @TempDir(factory = MemoryDir.class)
  Path dir;

  @Test
  void anySecondOfAWeekCostsFewBytesAndRequests() throws Exception {
    long bytes = 1 << 20;
    SimulatedWeek.Result week =
        new SimulatedWeek(dir, bytes, Duration.ofMinutes(15), Optional.empty()).run(7);
    assertTrue(week.uploaded() <= bytes * 3 / 2, week.toString());
    assertTrue(week.requestsOfRestore() < 96, "fewer than the chunks of a day: " + week);
    assertEquals(8, week.backups(), week.toString());
  }
}
