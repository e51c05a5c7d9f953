package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.Permissions;

/**
 * Records the work directories of temporary etcds for later e2d processes, in one file for each.
 * The file is written before anything else is created and deleted after everything else.
 */
final class TemporaryEtcdRegister {
  private static final Logger LOGGER = LoggerFactory.getLogger(TemporaryEtcdRegister.class);

  private final Path directory;

  /**
   * Creates the register.
   *
   * @param directory of the register, created when first needed
   */
  TemporaryEtcdRegister(Path directory) {
    this.directory = directory;
  }

  /**
   * Adds a work directory. The caller passes the result to {@link #unregister} after its deletion.
   */
  Path enter(Path workDir) throws IOException {
    Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
    String name = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    Path entry = Files.createFile(directory.resolve(name), Permissions.OWNER_FILE);
    return Files.writeString(entry, workDir.toString(), StandardCharsets.UTF_8);
  }

  /** Removes an entry. */
  void unregister(Path entry) throws IOException {
    Files.deleteIfExists(entry);
  }

  /**
   * Removes what earlier e2d processes have left. What cannot be removed stays in the register.
   *
   * @param inUse entries of temporary etcds of this e2d process
   */
  void tidy(Set<Path> inUse) {
    try {
      for (Path entry : entries()) {
        if (!inUse.contains(entry)) {
          remove(entry);
        }
      }
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("directory", directory)
          .addKeyValue("error", e.toString())
          .log("cannot search for temporary etcd processes that were left behind");
    }
  }

  private void remove(Path entry) {
    try {
      String text = Files.readString(entry, StandardCharsets.UTF_8);
      // If the file is empty, e2d was killed between creating and writing it, so nothing else
      // exists.
      if (!text.isEmpty()) {
        new TemporaryFiles(Path.of(text)).remove();
        LOGGER.atInfo().addKeyValue("directory", text).log("removed a temporary etcd left behind");
      }
      unregister(entry);
    } catch (IOException | InvalidPathException e) {
      LOGGER
          .atWarn()
          .addKeyValue("entry", entry)
          .addKeyValue("error", e.toString())
          .log("a temporary etcd that was left behind cannot be removed yet");
    }
  }

  private List<Path> entries() throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).toList();
    }
  }
}
