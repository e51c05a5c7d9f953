package sh.crit.e2d.launcher.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.EnvironmentFile;

class SystemServiceTest {
  @Test
  void parsesVariablesAsSystemdDoes() {
    String text =
        "#A=no\n;A=no\n B = one two \r\nC='x \\ \"y\"\nA=no'\nD=\"a\\\"b\\n\"\nE=a\\\nb\\#\nF=1\nF=\n";

    assertEquals(
        Map.of("B", "one two", "C", "x \\ \"y\"\nA=no", "D", "a\"b\\n", "E", "ab#", "F", ""),
        EnvironmentFile.parse(text));
  }

  @Test
  void theSandboxOmitsWhatSystemdCannotShow() {
    SystemService service =
        new SystemService(List.of("ProtectHome=yes", "BindPaths=[unprintable]"));

    assertEquals(
        List.of("--property=ProtectHome=yes"),
        service.wrappers().get(0).stream().filter(word -> word.startsWith("--property")).toList());
  }

  @Test
  void theEnvironmentFileOverridesTheUnit(@TempDir Path dir) throws IOException {
    Path file =
        Files.writeString(dir.resolve("e2d.conf"), "E2D_CONFIG_ARGS=-c /srv/e2d.yaml\nE2D_NAME=\n");

    SystemService service =
        new SystemService(
            List.of(
                "Environment=E2D_CONFIG_ARGS=--config=/etc/e2d.yaml \"E2D_ZONE=a b\" E2D_NAME=n",
                "EnvironmentFiles=" + file + " (ignore_errors=yes)"));

    assertEquals(Path.of("/srv/e2d.yaml"), service.file());
    assertEquals(
        Map.of("E2D_CONFIG_ARGS", "-c /srv/e2d.yaml", "E2D_ZONE", "a b"),
        service.environment(Map.of()));
  }
}
