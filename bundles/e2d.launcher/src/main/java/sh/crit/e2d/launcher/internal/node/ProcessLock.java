package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * Ensures that at most one e2d process runs on a data directory. Only the file lock is
 * authoritative, because the kernel releases it no matter how the process exits. The PID file next
 * to the lock file provides the process ID for messages.
 */
public final class ProcessLock implements AutoCloseable {
  private final NodeFiles files;
  private final FileChannel channel;

  private ProcessLock(NodeFiles files, FileChannel channel) {
    this.files = files;
    this.channel = channel;
  }

  /**
   * Checks that no e2d process runs on the data directory, without creating any file.
   *
   * @throws E2dException PRECONDITION_FAILED if one runs, STORAGE_UNUSABLE if that cannot be
   *     determined
   */
  public static void requireFree(NodeFiles files) throws E2dException {
    Path file = files.e2dLock();
    if (!Files.exists(file)) {
      requireNoneLeft(files);
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      lock(files, channel);
    } catch (IOException e) {
      throw unusable(file, file + " cannot be locked: " + e.getMessage(), e);
    }
  }

  /**
   * Fails if an e2d process still runs although its data directory was removed. Such a process
   * holds its lock on a deleted file.
   */
  private static void requireNoneLeft(NodeFiles files) throws E2dException {
    for (ProcessHandle e2d : NodeProcesses.e2dProcesses(files)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "launcher.lock",
          files.home().toString(),
          "e2d (process "
              + e2d.pid()
              + ") still runs for "
              + files.dataDir()
              + ", whose files were deleted; bin/stop stops it");
    }
  }

  /**
   * Creates the node's directory, takes the lock and writes the PID file.
   *
   * @throws E2dException PRECONDITION_FAILED if another e2d process holds the lock,
   *     STORAGE_UNUSABLE if the disk fails
   */
  public static ProcessLock acquire(NodeFiles files) throws E2dException {
    FileChannel channel = null;
    try {
      createDirectories(files);
      channel =
          FileChannel.open(files.e2dLock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      lock(files, channel);
      ProcessRecord.of(ProcessHandle.current().pid())
          .orElseThrow(() -> new IOException("cannot find this process in the process table"))
          .write(files.e2dPid());
      return new ProcessLock(files, channel);
    } catch (IOException e) {
      closeAfter(channel, e);
      throw unusable(
          files.home(),
          files.home() + " cannot be used: " + FileErrors.fileAndReason(e) + "; see dataDir",
          e);
    } catch (E2dException e) {
      closeAfter(channel, e);
      throw e;
    }
  }

  /**
   * Creates the directories with access for the owner only, as etcd also requires for its data
   * directory.
   */
  static void createDirectories(NodeFiles files) throws IOException {
    if (!Files.isDirectory(files.dataDir())) {
      Files.createDirectories(files.dataDir(), Permissions.OWNER_DIRECTORY);
    }
    Files.createDirectories(files.home());
    Files.setPosixFilePermissions(files.home(), Permissions.OWNER_DIRECTORY.value());
  }

  private static FileLock lock(NodeFiles files, FileChannel channel)
      throws IOException, E2dException {
    FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      lock = null;
    }
    if (lock == null) {
      String who =
          ProcessRecord.read(files.e2dPid()).map(r -> " (process " + r.pid() + ")").orElse("");
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "launcher.lock",
          files.home().toString(),
          "another e2d" + who + " already runs on " + files.dataDir());
    }
    return lock;
  }

  private static void closeAfter(FileChannel channel, Exception failure) {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
  }

  private static E2dException unusable(Path subject, String message, Throwable cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, "launcher.lock", subject.toString(), message, cause);
  }

  /**
   * Deletes the PID file, then releases the lock. The lock file stays, because deleting it would
   * race with another process that takes the lock.
   */
  @Override
  public void close() throws IOException {
    try {
      Files.deleteIfExists(files.e2dPid());
    } finally {
      channel.close();
    }
  }
}
