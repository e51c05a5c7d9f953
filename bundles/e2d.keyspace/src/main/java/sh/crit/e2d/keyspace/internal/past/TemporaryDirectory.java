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
 * The directory for the temporary files that queries of the key history need. It holds nothing
 * else.
 *
 * <p>Only its owner can read it. A command deletes its files when it finishes. If the node was
 * killed, they are deleted at the next start.
 *
 * <p>A query fails rather than use the disk space that is reserved for etcd and the kubelet.
 */
record TemporaryDirectory(Path path, FreeSpace space) {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectory.class);
  private static final String OPERATION = "past.scratch";

  /** Deletes the files that a killed process has left behind. */
  void clear() {
    try {
      FileTree.deleteGradually(path);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", path, FileErrors.reason(e));
    }
  }

  /**
   * Creates a file that only its owner can read. Fails unless there is space for this many bytes.
   */
  TemporaryFile named(long bytes) throws IOException {
    TemporaryFile.Disk disk = disk(bytes);
    disk.reserve().require(bytes, 0);
    return disk.named(path.resolve(UUID.randomUUID() + ".tmp"));
  }

  /**
   * Creates an unlinked file. Free space is checked only as it grows, so a small file is allowed on
   * a nearly full disk.
   */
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
