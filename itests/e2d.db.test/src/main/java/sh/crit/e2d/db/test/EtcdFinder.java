package sh.crit.e2d.db.test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the etcd to run: the one that {@code E2D_ETCD_DIR} names, or else Debian's package, the Go
 * module, the official release, or the etcd on PATH. A download stays in the user's cache.
 */
final class EtcdFinder {
  /** Set in the build of e2d, which has found it already. */
  private static final String DIRECTORY = "e2d.etcd.dir";

  private static final List<String> SCRIPTS =
      List.of(
          "fetch-etcd",
          "lib/architecture.sh",
          "lib/debian-sources.awk",
          "lib/download.sh",
          "lib/etcd-from-debian.sh",
          "lib/etcd-from-go.sh",
          "lib/etcd-from-release.sh");

  private EtcdFinder() {}

  /**
   * Returns the program.
   *
   * @throws IllegalStateException with what to do if there is none
   */
  static Path find() {
    String known = System.getProperty(DIRECTORY, "");
    return known.isEmpty() ? fetch() : Path.of(known).toAbsolutePath().resolve("etcd");
  }

  private static Path fetch() {
    try {
      Path scripts = Files.createTempDirectory("e2db-fetch");
      try {
        for (String name : SCRIPTS) {
          Path file = scripts.resolve(name);
          Files.createDirectories(file.getParent());
          Files.write(file, resource(name));
        }
        return run(scripts.resolve(SCRIPTS.get(0)));
      } finally {
        for (String name : SCRIPTS) {
          Files.deleteIfExists(scripts.resolve(name));
        }
        Files.deleteIfExists(scripts.resolve("lib"));
        Files.deleteIfExists(scripts);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("no etcd was found", e);
    }
  }

  private static Path run(Path script) throws IOException {
    String version = new String(resource("etcd-version"), StandardCharsets.UTF_8).strip();
    Process process =
        new ProcessBuilder("sh", script.toString(), "--version", version)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .toList();
    if (process.onExit().join().exitValue() != 0 || lines.isEmpty()) {
      throw new IllegalStateException(
          "there is no etcd for tests; see the messages above, or set E2D_ETCD_DIR to a directory"
              + " with etcd and etcdctl");
    }
    return Path.of(lines.get(lines.size() - 1)).resolve("etcd");
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = EtcdFinder.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }
}
