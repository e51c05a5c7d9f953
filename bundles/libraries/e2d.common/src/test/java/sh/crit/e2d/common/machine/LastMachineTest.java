package sh.crit.e2d.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastMachineTest {
  @TempDir Path dir;

  @Test
  void dataOfAnotherMachineIsKnownUntilItIsUsedHere() throws Exception {
    Path file = dir.resolve("machine");
    assertFalse(LastMachine.isAnother(file), "unknown");
    Files.writeString(file, "12-abc\n");
    assertTrue(LastMachine.isAnother(file));

    LastMachine.record(file);
    assertFalse(LastMachine.isAnother(file));
    FileTime old = FileTime.fromMillis(1000);
    Files.setLastModifiedTime(file, old);
    LastMachine.record(file);
    assertEquals(old, Files.getLastModifiedTime(file), "written once");
  }

  @Test
  void aDamagedFileIsReplaced() throws Exception {
    Path file = Files.write(dir.resolve("machine"), new byte[] {(byte) 0xff, 0});
    assertTrue(LastMachine.isAnother(file));
    LastMachine.record(file);
    assertFalse(LastMachine.isAnother(file));
  }

  @Test
  void dataMayBeACopyWhoseMachineCannotBeRead() throws Exception {
    assertTrue(LastMachine.isAnother(Files.createDirectory(dir.resolve("machine"))));
  }
}
