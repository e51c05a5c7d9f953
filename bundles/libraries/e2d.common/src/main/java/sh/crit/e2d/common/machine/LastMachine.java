package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import sh.crit.e2d.common.files.DurableFile;

/**
 * The machine on which data was last used. A copy of the data still records the machine of its
 * original.
 */
public final class LastMachine {
  private LastMachine() {}

  /**
   * Records this machine.
   *
   * @param file is stored with the data
   */
  public static void record(Path file) throws IOException {
    if (!Files.exists(file) || isAnother(file)) {
      DurableFile.replace(file, StartConditions.machine() + "\n");
    }
  }

  /** Whether another machine is recorded, or may be, because the file cannot be read. */
  public static boolean isAnother(Path file) {
    try {
      return Files.exists(file)
          && !Files.readString(file).strip().equals(StartConditions.machine());
    } catch (IOException e) {
      return true;
    }
  }
}
