package sh.crit.e2d.itests.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The repository that the tests check: its bundles and Java sources. */
record Repository(Path root) {

  /** Finds the repository of this build, upwards from the module's directory. */
  static Repository here() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(directory.resolve(".mvn"))) {
      directory = directory.getParent();
      if (directory == null) {
        throw new IllegalStateException(
            "no directory with .mvn above " + Path.of("").toAbsolutePath());
      }
    }
    return new Repository(directory);
  }

  /** Returns the bundles, as directories below {@code bundles/}, sorted by name. */
  List<Path> bundles() {
    return modulesBelow("bundles");
  }

  /** Returns all modules with code: the bundles and the integration tests. */
  List<Path> modules() {
    return Stream.concat(bundles().stream(), modulesBelow("itests").stream()).toList();
  }

  /** Returns every Java source of the repository, without generated ones below {@code target}. */
  List<Path> javaSources() {
    return modules().stream()
        .map(module -> module.resolve("src"))
        .filter(Files::isDirectory)
        .flatMap(Repository::javaBelow)
        .toList();
  }

  /** Whether a bundle has code besides package descriptions. */
  static boolean hasCode(Path bundle) {
    Path main = bundle.resolve("src/main/java");
    return Files.isDirectory(main)
        && javaBelow(main).anyMatch(file -> !file.endsWith("package-info.java"));
  }

  private List<Path> modulesBelow(String directory) {
    try (Stream<Path> children = Files.walk(root.resolve(directory), 2)) {
      return children
          .filter(child -> child.getFileName().toString().startsWith("e2d."))
          .filter(child -> Files.isRegularFile(child.resolve("pom.xml")))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Stream<Path> javaBelow(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
