package sh.crit.e2d.core.internal.companion;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.DatabaseFile;

class DefragSpeedTest {
  @Test
  void aSlowMemberRaisesTheEstimateButAFastOneDoesNotLowerIt() {
    DatabaseFile file = new DatabaseFile(1L << 30, 334L << 20, 2L << 30);
    DefragSpeed speed = new DefragSpeed();
    Duration assumed = speed.pause(file);
    speed.record(file, Duration.ofSeconds(16));
    assertEquals(Duration.ofSeconds(24), speed.endangeredTtl(file));
    speed.record(file, Duration.ofSeconds(1));
    assertEquals(assumed, speed.pause(file));
  }
}
