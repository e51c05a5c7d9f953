package sh.crit.e2d.launcher.internal.node;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import sh.crit.e2d.common.files.Permissions;

/**
 * Writes {@code e2d.log}, and rotates it to {@code e2d.1.log} and so on. Unlike logback's file
 * appenders, it throws for each line that it cannot write, and tries again with the next line. Not
 * thread-safe.
 */
final class RotatingLog extends OutputStream {
  private static final int OLD_FILES = 4;

  private final Path directory;
  private final long largest;
  private OutputStream file;
  private long size;
  private boolean opened;

  /**
   * Touches no file yet.
   *
   * @param largest the size in bytes at which the log is rotated
   */
  RotatingLog(Path directory, long largest) {
    this.directory = directory;
    this.largest = largest;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (file == null || size >= largest) {
      open();
    }
    file.write(bytes, offset, length);
    size += length;
  }

  private void open() throws IOException {
    close();
    // The log directory is inside the data directory. If that was deleted while e2d runs, it must
    // not be recreated empty.
    if (!opened || Files.isDirectory(directory.getParent())) {
      Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
    }
    opened = true;
    if (path(0).toFile().length() >= largest) {
      for (int i = OLD_FILES - 1; i >= 0; i--) {
        if (Files.exists(path(i))) {
          Files.move(path(i), path(i + 1), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
    size = path(0).toFile().length();
    file = new FileOutputStream(path(0).toFile(), true);
  }

  private Path path(int number) {
    return directory.resolve(number == 0 ? "e2d.log" : "e2d." + number + ".log");
  }

  @Override
  public void close() throws IOException {
    OutputStream last = file;
    file = null;
    if (last != null) {
      last.close();
    }
  }
}
