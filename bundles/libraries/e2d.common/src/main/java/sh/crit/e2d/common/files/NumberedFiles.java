package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A rotated log: the current file {@code NAME}, and up to four older files, of which {@code NAME.1}
 * is the newest.
 *
 * @param current the file that is being written
 */
public record NumberedFiles(Path current) {
  private static final int KEPT = 4;

  /** Returns the path of the older file with this number. */
  public Path old(int number) {
    return current.resolveSibling(current.getFileName() + "." + number);
  }

  /** Gives each old file the next number, so that 1 is free. The oldest is deleted. */
  public void shift() throws IOException {
    Files.deleteIfExists(old(KEPT));
    for (int i = KEPT - 1; i >= 1; i--) {
      if (Files.exists(old(i))) {
        Files.move(old(i), old(i + 1));
      }
    }
  }

  /**
   * Rotates the log unless it is empty, and creates the current file and its directory if needed.
   */
  public void begin() throws IOException {
    Files.createDirectories(current.getParent(), Permissions.OWNER_DIRECTORY);
    if (Files.exists(current) && Files.size(current) > 0) {
      shift();
      Files.move(current, old(1), StandardCopyOption.REPLACE_EXISTING);
    }
    if (!Files.exists(current)) {
      Files.createFile(current, Permissions.OWNER_FILE);
    }
  }
}
