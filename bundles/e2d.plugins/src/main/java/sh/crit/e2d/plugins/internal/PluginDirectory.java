package sh.crit.e2d.plugins.internal;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of plugins. If it cannot be listed, all plugins stay as they are. */
final class PluginDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PluginDirectory.class);

  private final Path path;
  private boolean there;
  private volatile Optional<String> problem = Optional.empty();

  PluginDirectory(Path path) {
    this.path = path;
  }

  Path file(String name) {
    return path.resolve(name);
  }

  /** Why the last listing of the directory failed. Thread-safe. */
  Optional<String> problem() {
    return problem;
  }

  /** Returns the metadata of the jars by file name; empty if the directory cannot be listed. */
  Optional<Map<String, FileStamp>> list() {
    if (!there && !Files.isDirectory(path)) {
      return Optional.of(Map.of());
    }
    Map<String, FileStamp> found = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        // Skip names with a leading dot, which rsync and other tools use until a copy is complete.
        if (name.endsWith(".jar") && !name.startsWith(".")) {
          found.put(name, FileStamp.of(file));
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      note(Optional.of(path + " cannot be listed any more, so its plugins stay as they are: " + e));
      return Optional.empty();
    }
    there = true;
    note(Optional.empty());
    return Optional.of(found);
  }

  private void note(Optional<String> now) {
    if (now.isPresent() && problem.isEmpty()) {
      LOG.warn("{}", now.get());
    }
    problem = now;
  }
}
