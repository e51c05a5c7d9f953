package sh.crit.e2d.common.bbolt;

import java.nio.file.Path;

/**
 * Signals member data on which etcd would refuse to start. The message is one line, and contains
 * the file's path.
 */
public final class CorruptDataException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * @param file what is damaged
   * @param problem what is wrong with it
   */
  public CorruptDataException(Path file, String problem) {
    super(file + ": " + problem);
  }
}
