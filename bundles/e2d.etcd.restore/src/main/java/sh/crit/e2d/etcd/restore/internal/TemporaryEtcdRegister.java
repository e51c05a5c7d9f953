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
 * Records the work directories of temporary etcds, so that a later e2d process can clean them up.
 * Each directory has one entry file, which is written before the directory is created and is
 * deleted after it.
 */
final class TemporaryEtcdRegister {
  private static final Logger LOGGER = LoggerFactory.getLogger(TemporaryEtcdRegister.class);

  private final Path directory;

  /**
   * Creates the register.
   *
   * @param directory the directory of the entry files, which is created when first needed
   */
  TemporaryEtcdRegister(Path directory) {
    this.directory = directory;
  }

  /**
   * Adds a work directory, and returns its entry. After deleting the directory, the caller passes
   * the entry to {@link #unregister}.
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
   * Removes the temporary etcds that earlier e2d processes have left behind. If a removal fails,
   * its entry stays in the register.
   *
   * @param inUse the entries of this e2d process's own temporary etcds, which are kept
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
      // An empty entry means that e2d was killed before writing it, so no work directory exists.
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
