package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the built jars with those of the last release, and fails if it cannot get them. */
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
  @ValueSource(strings = {"e2d.api", "e2d.spi", "e2d.db", "e2d.db.service"})
  void whatWasReleasedKeepsWorking(String module) throws IOException {
    ExportedApi released = ApiReader.read(released(module), released("e2d.api"));
    List<String> violations =
        ApiReader.read(built(module), built("e2d.api")).violationsOf(released);
    assertTrue(
        violations.isEmpty(),
        module + " does not fit the last release:\n" + String.join("\n", violations) + "\n");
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
