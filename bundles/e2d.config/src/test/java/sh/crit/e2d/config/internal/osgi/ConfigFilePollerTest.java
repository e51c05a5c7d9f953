package sh.crit.e2d.config.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All ways in which files change. The test itself triggers the checks, so it need not wait. */
class ConfigFilePollerTest {
  @TempDir Path directory;
  private Path file;
  private final List<String> seen = new ArrayList<>();

  @BeforeEach
  void setUp() throws IOException {
    file = Files.writeString(directory.resolve("e2d.yaml"), "one");
  }

  private ConfigFilePoller watch(Path path) {
    return new ConfigFilePoller(path, () -> seen.add(read(path)));
  }

  private static String read(Path path) {
    try {
      return Files.readString(path);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static void twice(ConfigFilePoller watch) {
    watch.poll();
    watch.poll();
  }

  @Test
  void detectsOverwritingWithTheSameSizeAndTime() throws IOException {
    ConfigFilePoller watch = watch(file);
    twice(watch);
    var time = Files.getLastModifiedTime(file);
    Files.writeString(file, "two");
    Files.setLastModifiedTime(file, time);
    twice(watch);
    twice(watch);
    assertEquals(List.of("two"), seen);
  }

  @Test
  void detectsARename() throws IOException {
    ConfigFilePoller watch = watch(file);
    Path fresh = Files.writeString(directory.resolve("fresh"), "two");
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    twice(watch);
    assertEquals(List.of("two"), seen);
  }

  /** Kubernetes updates volumes in this way: it replaces a link to a directory. */
  @Test
  void detectsAChangedLinkInThePath() throws IOException {
    Path old = Files.createDirectory(directory.resolve("..1"));
    Path fresh = Files.createDirectory(directory.resolve("..2"));
    Files.writeString(old.resolve("e2d.yaml"), "one");
    Files.writeString(fresh.resolve("e2d.yaml"), "two");
    Path data = Files.createSymbolicLink(directory.resolve("..data"), old.getFileName());
    Path link =
        Files.createSymbolicLink(directory.resolve("link.yaml"), Path.of("..data/e2d.yaml"));
    ConfigFilePoller watch = watch(link);
    Path next = Files.createSymbolicLink(directory.resolve("..tmp"), fresh.getFileName());
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    twice(watch);
    assertEquals(List.of("two"), seen);
  }

  @Test
  void ignoresIncompleteFiles() throws IOException {
    ConfigFilePoller watch = watch(file);
    for (String part : List.of("", "t", "tw", "two")) {
      Files.writeString(file, part);
      watch.poll();
    }
    assertEquals(List.of(), seen);
    watch.poll();
    assertEquals(List.of("two"), seen);
  }

  @Test
  void ignoresEmptyAndMissingFiles() throws IOException {
    ConfigFilePoller watch = watch(file);
    Files.writeString(file, "");
    twice(watch);
    Files.delete(file);
    twice(watch);
    assertEquals(List.of(), seen);
    Files.writeString(file, "two");
    twice(watch);
    assertEquals(List.of("two"), seen);
  }

  @Test
  void revertedChangeIsNoChange() throws IOException {
    ConfigFilePoller watch = watch(file);
    Files.writeString(file, "two");
    watch.poll();
    Files.writeString(file, "one");
    twice(watch);
    assertEquals(List.of(), seen);
  }
}
