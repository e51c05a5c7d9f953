package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import sh.crit.e2d.common.files.DurableFile;

/**
 * Records the machine on which data was last used. If the data is copied to another machine, the
 * copy still names the original machine.
 */
public final class LastMachine {
  private LastMachine() {}

  /**
   * Records this machine.
   *
   * @param file the file to write, which is stored with the data
   */
  public static void record(Path file) throws IOException {
    if (!Files.exists(file) || isAnother(file)) {
      DurableFile.replace(file, StartConditions.machine() + "\n");
    }
  }

  /** Whether the file names another machine. Also true if the file exists but cannot be read. */
  public static boolean isAnother(Path file) {
    try {
      return Files.exists(file)
          && !Files.readString(file).strip().equals(StartConditions.machine());
    } catch (IOException e) {
      return true;
    }
  }
}
