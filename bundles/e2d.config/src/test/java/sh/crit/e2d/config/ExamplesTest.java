package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every file in the directory config is valid, except for a missing CA. */
class ExamplesTest {
  private static final Path CONFIG = Path.of("../../config").toAbsolutePath().normalize();

  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^( *)```yaml\n( *apiVersion: .*?)^ *```");

  static List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(CONFIG)) {
      List<Path> yaml = all.filter(file -> file.toString().endsWith(".yaml")).sorted().toList();
      assertTrue(yaml.size() >= 4, yaml.toString());
      return yaml;
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void loads(Path file) {
    LoadResult read = Loading.loader().load(new ConfigurationSource.File(file), Map.of());
    assertEquals(
        List.of(),
        Loading.lines(read.problems()).stream()
            .filter(line -> !line.matches(".*/pki/ca\\.(crt|key) does not exist.*"))
            .toList());
    assertEquals(List.of(), Loading.lines(read.warnings()));
  }

  @Test
  void defaultFileContainsTheDefaultsButServesThisMachineAlone() throws IOException {
    String file = Files.readString(CONFIG.resolve("e2d.yaml"));
    Configuration.Network network = Loading.valid(file).network();
    assertEquals("127.0.0.1", network.client().bindHost());
    assertEquals("127.0.0.1", network.peer().bindHost());
    assertEquals("127.0.0.1", network.gossip().bindHost());
    String open = file.replaceAll("(client|peer|gossip): 127\\.0\\.0\\.1", "$1: 0.0.0.0");
    assertEquals(Loading.valid("").values(), Loading.valid(open).values());
  }

  /** Removing the first "#" of commented keys must give valid keys. */
  @Test
  void commentedKeysOfTheDefaultFileExist() throws IOException {
    String everything =
        Files.readAllLines(CONFIG.resolve("e2d.yaml")).stream()
            .map(line -> line.matches("#( {2})*[a-zA-Z0-9]+:.*") ? line.substring(1) : line)
            .collect(Collectors.joining("\n"));
    List<String> problems = Loading.problems(everything, Map.of());
    assertTrue(
        problems.stream()
            .allMatch(line -> line.contains("/pki/") && line.contains("does not exist")),
        problems.toString());
    assertEquals(9, problems.size());
  }

  /** Every complete file in the manual is valid, except for missing certificates. */
  @Test
  void loadsTheExamplesOfTheManual() throws IOException {
    int found = 0;
    for (String page :
        List.of(
            "README.md",
            "docs/reference/configuration.md",
            "docs/start/production.md",
            "docs/start/adopt.md")) {
      String text = Files.readString(CONFIG.resolveSibling(page));
      for (MatchResult block : BLOCK.matcher(text).results().toList()) {
        found++;
        String yaml = block.group(2).replaceAll("(?m)^" + block.group(1), "");
        assertEquals(
            List.of(),
            Loading.problems(yaml, Map.of()).stream()
                .filter(line -> !line.contains("/pki/"))
                .toList(),
            page + ": " + yaml);
      }
    }
    assertEquals(4, found);
  }

  @Test
  void environmentFileHasOnlyKnownVariables() throws IOException {
    Map<String, String> environment =
        Files.readAllLines(CONFIG.resolve("e2d.conf")).stream()
            .filter(line -> line.startsWith("E2D_"))
            .collect(Collectors.toMap(line -> line.substring(0, line.indexOf('=')), line -> ""));
    LoadResult.Loaded read = Loading.loaded("", environment);
    assertEquals(List.of(), read.warnings());
    assertTrue(environment.size() > 25);
  }
}
