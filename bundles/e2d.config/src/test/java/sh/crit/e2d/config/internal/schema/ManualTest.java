package sh.crit.e2d.config.internal.schema;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Setting;

/**
 * The manual agrees with the declarations of the keys. With {@code -De2d.manual.write}, the tables
 * in {@code docs/reference/configuration.md} are rewritten first.
 */
class ManualTest {
  private static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

  private static final String PAGE = "docs/reference/configuration.md";

  /** A comment that names sections of keys, or the first version, and the table below it. */
  private static final Pattern TABLE = Pattern.compile("(<!-- keys: (.*) -->\n\n)(\\|.*\n)*");

  @TempDir Path dir;

  private static String read(String file) throws IOException {
    return Files.readString(TOP.resolve(file));
  }

  private static String table(String sections) {
    if (sections.equals("v1alpha1")) {
      return alphaTable();
    }
    return Stream.of(sections.split(" ", -1))
        .flatMap(name -> Keys.all().stream().filter(key -> (key + ".").startsWith(name + ".")))
        .map(ManualTest::describe)
        .collect(
            Collectors.joining(
                "",
                "| key | environment | default | change | meaning |\n|---|---|---|---|---|\n",
                ""));
  }

  private static String alphaTable() {
    StringBuilder table = new StringBuilder("| v1beta1 | v1alpha1 |\n|---|---|\n");
    for (Key<?> key : Keys.all()) {
      key.alphaName()
          .filter(name -> !name.equals(key.fullName()))
          .ifPresent(name -> table.append(row(code(key.fullName()), code(name))));
    }
    String missing =
        Keys.all().stream()
            .filter(key -> key.alphaName().isEmpty())
            .map(key -> code(key.fullName()))
            .collect(Collectors.joining(", "));
    return table.append(row(missing, "not available")).toString();
  }

  private static String describe(Key<?> key) {
    return row(
        code(key.fullName()),
        code(key.variables().get(0)),
        key.fallback().isEmpty() || !key.defaultInWords().isEmpty()
            ? key.defaultInWords()
            : code(key.fallback()),
        key.effect() == Key.Effect.IN_TURN
            ? "rolling"
            : key.effect().name().toLowerCase(Locale.ROOT),
        key.meaning() + (key.hidden() ? " `e2d config show` hides " + hidden(key) + "." : ""));
  }

  private static String hidden(Key<?> key) {
    return key.shape().hasEntries() ? "secret values" : "your value";
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String code(String text) {
    return "`" + text + "`";
  }

  /** If a key has several variables, the first one is the recommended one. */
  private static Map<String, String> variables() {
    return Keys.all().stream().collect(toMap(Key::fullName, key -> key.variables().get(0)));
  }

  @Test
  void tablesFollowFromTheDeclarations() throws IOException {
    String expected =
        TABLE
            .matcher(read(PAGE))
            .replaceAll(found -> "$1" + Matcher.quoteReplacement(table(found.group(2))));
    if (System.getProperty("e2d.manual.write") != null) {
      Files.writeString(TOP.resolve(PAGE), expected);
    }
    assertIterableEquals(
        expected.lines().toList(),
        read(PAGE).lines().toList(),
        "run this test with -De2d.manual.write to update " + PAGE);
    for (Key<?> key : Keys.all()) {
      assertTrue(
          expected.contains(describe(key)),
          "name the section of " + key + " above a table of " + PAGE);
    }
  }

  @Test
  void declaredDefaultsAreInEffect() throws Exception {
    Path file = Files.writeString(dir.resolve("e2d.yaml"), "apiVersion: e2d.crit.sh/v1beta1\n");
    LoadResult read =
        new ConfigurationLoader(Set.of()).load(new ConfigurationSource.File(file), Map.of());
    Map<String, String> defaults =
        Setting.of((LoadResult.Loaded) read).stream().collect(toMap(Setting::key, Setting::value));
    Map<String, String> told =
        Keys.all().stream()
            .filter(key -> !key.fallback().isEmpty())
            .collect(toMap(Key::fullName, Key::fallback));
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
            .filter(word -> word.matches("[a-z0-9]+\\.[\\w.]+|name|dataDir|host|zone|follow"))
            .collect(toSet());
    assertEquals(Keys.all().stream().map(Key::fullName).collect(toSet()), told);
  }

  @Test
  void environmentFileListsEveryVariable() throws IOException {
    String file = "\n" + read("config/e2d.conf");
    variables().values().forEach(name -> assertTrue(file.contains("\n" + name + "="), name));
  }
}
