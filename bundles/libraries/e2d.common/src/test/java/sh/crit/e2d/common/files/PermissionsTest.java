package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionsTest {
  @ParameterizedTest
  @CsvSource({"700,false", "750,true", "2770,false", "2775,true"})
  void aGroupThatKubernetesHasAddedDoesNotCount(String mode, boolean open, @TempDir Path dir)
      throws IOException {
    Files.setAttribute(dir, "unix:mode", Integer.parseInt(mode, 8));
    assertEquals(open, Permissions.isOpen(dir));
  }
}
