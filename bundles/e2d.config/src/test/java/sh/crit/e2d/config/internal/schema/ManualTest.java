package sh.crit.e2d.config.internal.schema;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Setting;

/** The manual lists exactly the existing keys, with their variables and defaults. */
class ManualTest {
  private static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

  /** A line of a table: a key, its variable, its default. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `([\\w.]+)` \\| `(E2D_\\w+)` \\| ([^|]*?) ?\\|");

  @TempDir Path dir;

  private static String read(String file) throws IOException {
    return Files.readString(TOP.resolve(file));
  }

  private static Stream<MatchResult> rows() throws IOException {
    return ROW.matcher(read("docs/configuration.md")).results();
  }

  /** If a key has several variables, the first one is the recommended one. */
  private static Map<String, String> variables() {
    return Arrays.stream(Key.values()).collect(toMap(Key::fullName, key -> key.variables().get(0)));
  }

  @Test
  void manualListsEveryKeyWithItsVariable() throws IOException {
    assertEquals(variables(), rows().collect(toMap(row -> row.group(1), row -> row.group(2))));
  }

  @Test
  void manualListsTheDefaults() throws Exception {
    Path file = Files.writeString(dir.resolve("e2d.yaml"), "apiVersion: e2d.crit.sh/v1beta1\n");
    LoadResult read =
        new ConfigurationLoader(Set.of()).load(new ConfigurationSource.File(file), Map.of());
    Map<String, String> defaults =
        Setting.of((LoadResult.Loaded) read).stream().collect(toMap(Setting::key, Setting::value));
    Map<String, String> told =
        rows()
            .filter(row -> row.group(3).matches("`[^`]+`"))
            .collect(toMap(row -> row.group(1), row -> row.group(3).replace("`", "")));
    assertTrue(told.size() > 20, told.toString());
    told.forEach((key, value) -> assertEquals(value, defaults.get(key), key));
  }

  @Test
  void manPageListsEveryKey() throws IOException {
    Set<String> told =
        read("distribution/src/system/man/e2d.yaml.5")
            .lines()
            .filter(line -> line.startsWith(".B"))
            .flatMap(line -> Stream.of(line.split("[ ,\\\\]+")))
            .filter(word -> word.matches("[a-z0-9]+\\.[\\w.]+|name|dataDir|host|follow"))
            .collect(toSet());
    assertEquals(Arrays.stream(Key.values()).map(Key::fullName).collect(toSet()), told);
  }

  @Test
  void environmentFileListsEveryVariable() throws IOException {
    String file = "\n" + read("config/e2d.conf");
    variables().values().forEach(name -> assertTrue(file.contains("\n" + name + "="), name));
  }
}
