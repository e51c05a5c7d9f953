package sh.crit.e2d.itests.build;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The local repository of somebody else's machine: with all that this build's has, except for e2d's
 * own artifacts, which the test provides.
 */
final class LocalRepository implements AutoCloseable {
  static final String VERSION = version();
  private final Path directory;

  LocalRepository(Path directory) throws IOException {
    this.directory = directory;
    Files.createDirectories(directory.resolve("sh"));
    borrow(Path.of(System.getProperty("e2d.test.localRepository")), directory);
  }

  private static String version() {
    try {
      return Poms.of(Script.root().resolve("pom.xml")).value("version");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void borrow(Path from, Path to) throws IOException {
    for (Path child : children(from)) {
      Path link = to.resolve(child.getFileName().toString());
      if (child.endsWith("sh")) {
        for (Path below : children(child)) {
          if (!below.endsWith("crit")) {
            Files.createSymbolicLink(link.resolve(below.getFileName().toString()), below);
          }
        }
      } else {
        Files.createSymbolicLink(link, child);
      }
    }
  }

  Path directory() {
    return directory;
  }

  /** Copies a module's POM there, as {@code mvn install} does. */
  void installPom(String artifact, String module) throws IOException {
    install(artifact, ".pom", Script.root().resolve(module).resolve("pom.xml"));
  }

  /** The same for a module with a jar, which is found by one of its classes. */
  void install(String artifact, Class<?> type) throws IOException {
    install(artifact, ".pom", Script.module(artifact).resolve("pom.xml"));
    install(artifact, ".jar", jarOf(type));
  }

  private void install(String artifact, String ending, Path file) throws IOException {
    Path place = directory.resolve("sh/crit/e2d").resolve(artifact).resolve(VERSION);
    Files.createDirectories(place);
    Files.copy(file, place.resolve(artifact + "-" + VERSION + ending));
  }

  static Path jarOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** Removes the links, so that nobody deletes through them. */
  @Override
  public void close() throws IOException {
    for (Path place : List.of(directory, directory.resolve("sh"))) {
      for (Path child : children(place)) {
        if (Files.isSymbolicLink(child)) {
          Files.delete(child);
        }
      }
    }
  }
}
