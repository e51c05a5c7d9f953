package sh.crit.e2d.core.internal.engine.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineIdTest {
  @Test
  void copiesDifferByTheirIdOrByTheirAddress(@TempDir Path dir) throws IOException {
    Path file = Files.writeString(dir.resolve("machine-id"), "6f2a\n");
    String original = MachineId.read(file, "10.0.0.1");

    assertEquals(original, MachineId.read(file, "10.0.0.1"));
    assertNotEquals(original, MachineId.read(file, "10.0.0.2"));
    Files.writeString(file, "6f2b\n");
    assertNotEquals(original, MachineId.read(file, "10.0.0.1"));
  }

  @Test
  void containersHaveNoId(@TempDir Path dir) {
    Path none = dir.resolve("machine-id");
    assertEquals(MachineId.read(none, "10.0.0.1"), MachineId.read(none, "10.0.0.1"));
    assertNotEquals(MachineId.read(none, "10.0.0.1"), MachineId.read(none, "10.0.0.2"));
  }
}
