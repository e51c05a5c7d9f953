package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Distinguishes a file from one that has replaced it. */
public final class FileIdentity {
  private FileIdentity() {}

  /**
   * Returns a string that changes whenever the file is modified or replaced. Besides path, size and
   * modification time it contains the inode's change time, which cannot be set back.
   *
   * @throws IOException when the file cannot be examined
   */
  public static String of(Path file) throws IOException {
    return file
        + " "
        + Files.size(file)
        + " "
        + Files.getLastModifiedTime(file).toInstant()
        + " "
        + Files.getAttribute(file, "unix:ctime");
  }
}
