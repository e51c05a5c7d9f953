package sh.crit.e2d.itests.harness;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** The unpacked appliance under test. */
public final class Distribution {
  private Distribution() {}

  public static Path home() {
    String dir = System.getProperty("e2d.distribution.dir", "");
    Path home = Path.of(dir);
    if (dir.isEmpty() || !Files.isExecutable(home.resolve("bin/e2d"))) {
      throw new AssertionError(
          "no unpacked appliance at e2d.distribution.dir='" + dir + "'; package the distribution");
    }
    return home;
  }

  /** Returns the sources from which it was built. */
  public static Path sources() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(directory.resolve(".mvn"))) {
      directory = directory.getParent();
    }
    return directory;
  }

  /** Returns a copy for a test that changes the appliance. */
  public static Path copy(Path to) throws IOException {
    Path from = home();
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.filter(p -> !p.startsWith(from.resolve("run"))).toList()) {
        Path target = to.resolve(from.relativize(each));
        if (Files.isDirectory(each)) {
          Files.createDirectories(target);
        } else {
          link(each, target);
        }
      }
    }
    return to;
  }

  private static void link(Path from, Path to) throws IOException {
    // To a node that runs it, a program with one more link is a replaced one.
    boolean program =
        from.startsWith(home().resolve("etcd")) || from.endsWith(Path.of("lib", "appliance.args"));
    try {
      if (!program) {
        Files.createLink(to, from);
      }
    } catch (FileSystemException | UnsupportedOperationException e) {
      // It is on another disk.
      program = true;
    }
    if (program) {
      Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  public static String bin(String command) {
    return home().resolve("bin").resolve(command).toString();
  }

  public static String etcd(String tool) {
    return home().resolve("etcd").resolve(tool).toString();
  }

  /** The etcd that a new cluster gets. */
  public static Path newestEtcd() {
    Path newer = Path.of(etcd("3.6/etcd"));
    return Files.exists(newer) ? newer : Path.of(etcd("etcd"));
  }
}
