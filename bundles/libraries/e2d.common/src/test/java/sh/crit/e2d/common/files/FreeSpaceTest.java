package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreeSpaceTest {
  @TempDir Path dir;

  @Test
  void knowsTheFreeSpaceOfARealDisk() {
    assertTrue(FreeSpace.ofSystem(dir) < FreeSpace.UNKNOWN);
  }

  @Test
  void unknownSpaceIsEnough() {
    assertEquals(FreeSpace.UNKNOWN, FreeSpace.ofSystem(dir.resolve("nowhere")));
    assertEquals(FreeSpace.UNKNOWN, FreeSpace.ofSystem(Path.of("/proc")));
  }
}
