package sh.crit.e2d.internal.snapshot;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reads snapshot files of any origin. It needs no configuration. Any thread may call, and an
 * interrupt cancels the call.
 */
public interface SnapshotFiles {

  /** Whether a file begins like a plain database, which can be read in place. */
  boolean isDatabase(Path file) throws E2dException;

  /**
   * Unpacks a file and checks it. The output may be used only after this has returned.
   *
   * @throws E2dException SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED, STORAGE_UNUSABLE, in one line
   */
  void unpack(Path file, OutputStream to, Consumer<String> progress) throws E2dException;
}
