package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.itests.architecture.ExportedApi.ExportedPackage;

/**
 * Compares the {@link PromisedApi} of the last release with the built jars. Fails without that
 * release.
 */
@Tag("long")
class ReleasedApiTest {

  private static List<Path> releasedFiles;

  @BeforeAll
  static void buildTheRelease(@TempDir Path directory) throws Exception {
    Path out = directory.resolve("out");
    Path errors = directory.resolve("errors");
    Process build =
        new ProcessBuilder(
                Repository.here().root().resolve("itests/tools/build-release").toString())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile())
            .start();
    int exitCode = build.waitFor();
    assertEquals(0, exitCode, "there is no release to compare with: " + Files.readString(errors));
    try (Stream<Path> files = Files.walk(Path.of(Files.readString(out).strip()))) {
      releasedFiles = files.sorted().toList();
    }
  }

  /**
   * Programs get the packages of e2db from {@code e2d.db}, and plugins from {@code e2d.db.service}.
   */
  @ParameterizedTest
  @ValueSource(strings = {"e2d.spi", "e2d.db", "e2d.db.service"})
  void whatWasPromisedKeepsWorking(String module) throws IOException {
    List<String> violations =
        withApi(module, ReleasedApiTest::built)
            .violationsOf(withApi(module, ReleasedApiTest::released), PromisedApi.MANUAL);
    assertTrue(
        violations.isEmpty(),
        module + " does not fit the last release:\n" + String.join("\n", violations) + "\n");
  }

  @Test
  void allThatTheTemplatesAndContractsImportIsPromised() throws IOException {
    Set<String> imported = new TreeSet<>();
    Pattern imports =
        Pattern.compile(
            "import (?:static )?(sh\\.crit\\.e2d\\.(?:api|spi)\\.\\w+(?:\\.[A-Z]\\w+)+)");
    for (String directory : List.of("docs/plugins", "bundles/e2d.contracts/src/main")) {
      for (Path source :
          Repository.javaBelow(Repository.here().root().resolve(directory)).toList()) {
        imports
            .matcher(Files.readString(source))
            .results()
            .forEach(each -> imported.add(each.group(1)));
      }
    }
    assertTrue(imported.contains("sh.crit.e2d.spi.storage.Store"), imported::toString);
    ExportedApi promised = PromisedApi.MANUAL.select(withApi("e2d.spi", ReleasedApiTest::built));
    imported.removeAll(promised.types().keySet());
    assertEquals(Set.of(), imported, "add these types to PromisedApi");
  }

  /** Reads a module together with {@code e2d.api}, which its signatures may refer to. */
  private static ExportedApi withApi(String module, Function<String, Path> jars)
      throws IOException {
    Path api = jars.apply("e2d.api");
    Map<String, ExportedPackage> packages = new TreeMap<>(ApiReader.read(api).packages());
    packages.putAll(ApiReader.read(jars.apply(module), api).packages());
    return new ExportedApi(packages);
  }

  private static Path released(String module) {
    return jar(
        module,
        releasedFiles.stream(),
        "in " + releasedFiles.get(0) + "; delete that directory to have it built again");
  }

  /** The class path has the jars of this very build, whereas those in a directory may be stale. */
  private static Path built(String module) {
    Stream<String> entries =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    return jar(module, entries.map(Path::of), "on the class path; run Maven with the goal verify");
  }

  private static Path jar(String module, Stream<Path> files, String where) {
    return files
        .filter(file -> file.getFileName().toString().matches(module + "(-[0-9].*)?\\.jar"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("there is no jar of " + module + " " + where));
  }
}
