package sh.crit.e2d.internal.snapshot;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reads snapshot files of any origin, and needs no configuration. May be called from any thread,
 * and an interrupt cancels the call.
 */
public interface SnapshotFiles {

  /** Whether a file begins like a plain database, which can be read in place. */
  boolean isDatabase(Path file) throws E2dException;

  /**
   * Unpacks a file and checks it. The output may be used only after this has returned.
   *
   * @throws E2dException SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED or STORAGE_UNUSABLE, with a
   *     one-line message
   */
  void unpack(Path file, OutputStream to, Consumer<String> progress) throws E2dException;
}
