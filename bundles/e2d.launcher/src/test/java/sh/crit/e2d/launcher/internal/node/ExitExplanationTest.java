package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.files.NodeFiles;

class ExitExplanationTest {
  @TempDir Path directory;

  @Test
  void removesTheNameOfTheProgram() throws IOException {
    Path boot = Files.writeString(directory.resolve("boot.log"), "e2d: no\nand more\n");
    assertEquals(List.of("no", "and more"), ExitExplanation.of(boot));
    assertEquals(List.of(), ExitExplanation.of(directory.resolve("none")));
  }

  @Test
  void signalIsNoMistakeOfTheE2d() {
    assertTrue(ExitExplanation.ofSignal(143).contains("was stopped"));
    assertTrue(ExitExplanation.ofSignal(0).contains("was stopped"));
    assertTrue(ExitExplanation.ofSignal(137).contains("was killed"));
    assertEquals("", ExitExplanation.ofSignal(1));
    assertEquals("", ExitExplanation.ofSignal(2));
  }

  @Test
  void namesAFileInThePlaceOfTheControlSocket() throws Exception {
    NodeFiles files = new NodeFiles(directory.resolve("node"));
    StartChecks.requireSocketPath(files);
    Files.createDirectories(files.controlSocket());
    E2dException refused =
        assertThrows(E2dException.class, () -> StartChecks.requireSocketPath(files));
    assertEquals(ErrorCode.STORAGE_UNUSABLE, refused.code());
    assertEquals(
        "a directory is in the place of the control socket; remove " + files.controlSocket(),
        refused.getMessage());
  }

  @Test
  void namesADirectoryThatCannotBeCreated() {
    NodeFiles files = new NodeFiles(Path.of("/proc/e2d-cannot-be-here"));
    E2dException refused = assertThrows(E2dException.class, () -> ProcessLock.acquire(files));
    assertTrue(
        refused.getMessage().contains("cannot be created there")
            || refused.getMessage().contains("permission denied"),
        refused.getMessage());
  }
}
