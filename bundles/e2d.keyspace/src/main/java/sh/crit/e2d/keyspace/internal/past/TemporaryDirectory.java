package sh.crit.e2d.keyspace.internal.past;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.files.TemporaryFile;

/**
 * The directory of the temporary files from which the history is read. It holds nothing else.
 *
 * <p>Only its owner can read it. It is emptied when the command ends, or at the next start if the
 * node was killed.
 *
 * <p>A reading fails instead of using the last 256 MiB of the disk.
 */
record TemporaryDirectory(Path path, FreeSpace space) {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectory.class);
  private static final String OPERATION = "past.scratch";

  /** Deletes what a killed process has left. */
  void clear() {
    try {
      FileTree.deleteGradually(path);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", path, FileErrors.reason(e));
    }
  }

  /** Creates a file that only its owner can read, if there is space for so many bytes. */
  TemporaryFile named(long bytes) throws IOException {
    TemporaryFile.Disk disk = disk(bytes);
    disk.reserve().require(bytes, 0);
    return disk.named(path.resolve(UUID.randomUUID() + ".tmp"));
  }

  /** Creates a file without a name. A small one is allowed on a disk that is nearly full. */
  TemporaryFile unnamed() throws IOException {
    return disk(0).unnamed();
  }

  private TemporaryFile.Disk disk(long database) throws IOException {
    Files.createDirectories(path, Permissions.OWNER_DIRECTORY);
    return new TemporaryFile.Disk(new DiskReserve(path, space, database, false), true);
  }

  E2dException failure(IOException e) {
    return Thread.currentThread().isInterrupted()
        ? new E2dException(
            ErrorCode.CANCELLED, OPERATION, "", "the reading of the history was cancelled", e)
        : new E2dException(
            ErrorCode.STORAGE_UNUSABLE,
            OPERATION,
            path.toString(),
            "the history cannot be unpacked in %s: %s; free some space, or try another node"
                .formatted(path, FileErrors.reason(e)),
            e);
  }
}
