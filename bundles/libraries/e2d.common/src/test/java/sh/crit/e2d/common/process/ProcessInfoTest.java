package sh.crit.e2d.common.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessInfoTest {
  @TempDir Path dir;

  @Test
  void seesItsOwnProcess() throws Exception {
    ProcessInfo self = ProcessInfo.of(ProcessHandle.current());
    Path file = dir.toRealPath().resolve("open");
    try (var open = Files.newOutputStream(file)) {
      assertTrue(self.openFiles().contains(file));
      Files.delete(file);
      assertTrue(self.openFiles().contains(file), "also after it was deleted");
      assertFalse(self.holdsOnlyAnother(file));
      assertFalse(self.holdsOnlyAnother(dir.resolve("another name")));
      assertTrue(self.holdsOnlyAnother(dir.resolve("copy").resolve("open")));
      open.write(1);
    }
    assertFalse(self.commandLine().isEmpty());
    assertTrue(self.isOfOurUser());
    assertFalse(self.isOfAnotherUser());
    assertTrue(ProcessInfo.isAlive(ProcessHandle.current()));
  }

  @Test
  void knowsNothingOfAnEndedProcess() throws Exception {
    Process gone = new ProcessBuilder("true").start();
    gone.waitFor();

    ProcessInfo info = ProcessInfo.of(gone.toHandle());
    assertEquals(List.of(), info.commandLine());
    assertEquals(List.of(), info.openFiles());
    assertEquals('?', info.state());
    assertFalse(info.isOfOurUser());
    assertFalse(info.isOfAnotherUser());
    assertFalse(ProcessInfo.isAlive(gone.toHandle()));
  }
}
