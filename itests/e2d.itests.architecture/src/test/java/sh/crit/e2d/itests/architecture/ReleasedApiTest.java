package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.service.diff.Tree;
import aQute.bnd.service.diff.Type;
import aQute.bnd.version.Version;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the API of plugins and e2db with that of the last release. Fails without that release.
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

  /** Programs get the same packages of e2db from {@code e2d.db}, which is not a bundle. */
  @ParameterizedTest
  @ValueSource(strings = {"e2d.api", "e2d.spi", "e2d.db.service"})
  void whatWasPromisedKeepsWorking(String module) throws Exception {
    List<String> breaks = breaks(released(module), built(module));

    assertEquals(List.of(), breaks.stream().filter(notPromised().negate()).toList());
  }

  @Test
  void findsRemovalsAndAdditions() throws Exception {
    List<String> backwards = breaks(built("e2d.api"), released("e2d.api"));
    List<String> forwards = breaks(released("e2d.api"), built("e2d.api"));

    assertTrue(forwards.contains("removed: api.service.Snapshots"), forwards::toString);
    assertTrue(
        backwards.contains("added without a new minor version: api.service.Snapshots"),
        backwards::toString);
  }

  /** Returns the changes for which bnd's baselining demands another version of their package. */
  private static List<String> breaks(Path older, Path newer) throws Exception {
    DiffPluginImpl differ = new DiffPluginImpl();
    Diff api = differ.tree(newer.toFile()).diff(differ.tree(older.toFile())).get("<api>");
    List<String> found = new ArrayList<>();
    for (Diff each : api.getChildren()) {
      Version was = version(each.getOlder());
      Version now = version(each.getNewer());
      if (each.getDelta() != Delta.ADDED) {
        collect(each, each.getName(), now.getMinor() > was.getMinor(), found);
      }
      if (each.getNewer() != null
          && each.getOlder() != null
          && (now.getMajor() != was.getMajor() || now.compareTo(was) < 0)) {
        found.add("released plugins do not import version " + now + ": " + each.getName());
      }
    }
    return found.stream().map(line -> line.replace("sh.crit.e2d.", "")).toList();
  }

  private static void collect(Diff diff, String path, boolean mayGrow, List<String> found) {
    if (diff.getDelta() == Delta.REMOVED && diff.getOlder().ifRemoved() == Delta.MAJOR) {
      found.add("removed: " + path);
    } else if (diff.getDelta() == Delta.ADDED && diff.getNewer().ifAdded() == Delta.MAJOR) {
      found.add("added, which breaks users: " + path);
    } else if (diff.getDelta() == Delta.ADDED
        && diff.getNewer().ifAdded() == Delta.MINOR
        && !mayGrow) {
      found.add("added without a new minor version: " + path);
    } else if (diff.getDelta() != Delta.REMOVED && diff.getDelta() != Delta.ADDED) {
      for (Diff child : diff.getChildren()) {
        String name =
            diff.getType() == Type.PACKAGE ? child.getName() : path + " " + child.getName();
        collect(child, name, mayGrow, found);
      }
    }
  }

  private static Version version(Tree exported) {
    return Stream.ofNullable(exported)
        .flatMap(tree -> Stream.of(tree.getChildren()))
        .filter(child -> child.getType() == Type.VERSION)
        .map(child -> Version.parseVersion(child.getName()))
        .findFirst()
        .orElse(Version.LOWEST);
  }

  private static Predicate<String> notPromised() throws IOException {
    try (InputStream in = ReleasedApiTest.class.getResourceAsStream("/not-promised.txt")) {
      String patterns =
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .collect(Collectors.joining("|"));
      return Pattern.compile("removed: (" + patterns + ")").asMatchPredicate();
    }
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
