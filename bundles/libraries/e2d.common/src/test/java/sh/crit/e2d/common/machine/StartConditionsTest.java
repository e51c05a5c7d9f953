package sh.crit.e2d.common.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartConditionsTest {
  private static final Map<String, String> ENVIRONMENT = Map.of("E2D_HOST", "a", "PATH", "/bin");

  @TempDir Path dir;
  private final Path missing = Path.of("/nonexistent");
  private Path program;
  private Path data;
  private StartConditions before;

  @BeforeEach
  void examine() throws Exception {
    program = Files.writeString(dir.resolve("program"), "1");
    data = Files.createDirectory(dir.resolve("data"));
    before = now("a: b", ENVIRONMENT, "127.0.0.1");
  }

  private StartConditions now(String configuration, Map<String, String> environment, String host)
      throws IOException {
    return StartConditions.of(
        configuration.getBytes(UTF_8), environment, List.of(program, missing), data, host);
  }

  @Test
  void nothingHasChanged() throws Exception {
    Files.writeString(data.resolve("new"), "content");
    Map<String, String> environment =
        Map.of("E2D_JAVA_OPTS", "-Xmx1g", "E2D_HOST", "a", "PATH", "/usr/bin");
    assertEquals(Optional.empty(), now("a: b", environment, "127.0.0.1").changedSince(before));
  }

  @Test
  void eachChangeIsNamed() throws Exception {
    assertEquals(
        Optional.of("configuration"), now("a: c", ENVIRONMENT, "127.0.0.1").changedSince(before));
    assertEquals(
        Optional.of("configuration"),
        now("a: b", Map.of("E2D_HOST", "b"), "127.0.0.1").changedSince(before));
    assertEquals(
        Optional.of("address"), now("a: b", ENVIRONMENT, "127.0.0.2").changedSince(before));

    Files.move(data, dir.resolve("aside"));
    Files.createDirectory(data);
    assertEquals(
        Optional.of("data directory"), now("a: b", ENVIRONMENT, "127.0.0.1").changedSince(before));

    Path other = Files.writeString(dir.resolve("other"), "2");
    Files.move(other, program, StandardCopyOption.REPLACE_EXISTING);
    assertEquals(
        Optional.of("program"), now("a: b", ENVIRONMENT, "127.0.0.1").changedSince(before));
  }
}
