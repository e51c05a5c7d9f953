package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.Permissions;

/**
 * The temporary directory of a restore. It is next to the target, and is named {@code
 * NAME.e2d-restoring-} plus sixteen hexadecimal digits, where NAME is the target's name. The data
 * is renamed to the target at the end, so that the target is never incomplete.
 */
final class RestoreDirectory implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(RestoreDirectory.class);
  private static final String MARK = ".e2d-restoring-";

  private final Path directory;
  private final Path into;

  private RestoreDirectory(Path directory, Path into) {
    this.directory = directory;
    this.into = into;
  }

  /**
   * Creates a directory, after cleaning up earlier restores to the same target: a killed e2d
   * process leaves its directory behind, and perhaps a tool that still writes to it.
   *
   * @param into the target; its parent is created if missing
   */
  static RestoreDirectory beside(Path into) throws IOException {
    Files.createDirectories(into.getParent(), Permissions.OWNER_DIRECTORY);
    tidy(into);
    while (true) {
      try {
        long number = ThreadLocalRandom.current().nextLong();
        String name = into.getFileName() + MARK + HexFormat.of().toHexDigits(number);
        return new RestoreDirectory(
            Files.createDirectory(into.resolveSibling(name), Permissions.OWNER_DIRECTORY), into);
      } catch (FileAlreadyExistsException e) {
        LOGGER.debug("{} already exists; trying another name", e.getFile());
      }
    }
  }

  /**
   * Kills the processes and deletes the directories that interrupted restores to a target have left
   * behind.
   *
   * @throws IOException if any of them remains
   */
  static void tidy(Path into) throws IOException {
    Pattern ours = Pattern.compile(Pattern.quote(into.getFileName() + MARK) + "[0-9a-f]{16}");
    List<Path> left;
    try (Stream<Path> siblings = Files.list(into.getParent())) {
      left =
          siblings
              .filter(path -> ours.matcher(path.getFileName().toString()).matches())
              .filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
              .toList();
    }
    for (Path directory : left) {
      LeftoverProcesses.end(RestoreTool.dataDirArgument(product(directory)), product(directory));
      FileTree.delete(directory);
      LOGGER
          .atInfo()
          .addKeyValue("directory", directory)
          .log("deleted the remains of an interrupted restore");
    }
  }

  private static Path product(Path directory) {
    return directory.resolve("data");
  }

  /** Returns the path at which the restored data must be created. */
  Path product() {
    return product(directory);
  }

  /** Makes the data durable, then renames it to the target. */
  void deliver() throws IOException {
    FileTree.sync(product());
    Files.move(product(), into, StandardCopyOption.ATOMIC_MOVE);
    try {
      DurableFile.sync(into.getParent());
    } catch (IOException e) {
      Files.move(into, product(), StandardCopyOption.ATOMIC_MOVE);
      throw e;
    }
  }

  /** Deletes the temporary directory. */
  @Override
  public void close() {
    try {
      FileTree.delete(directory);
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("directory", directory)
          .addKeyValue("error", e.toString())
          .log(
              "a temporary directory could not be deleted; the next restore to the same place"
                  + " deletes it");
    }
  }
}
