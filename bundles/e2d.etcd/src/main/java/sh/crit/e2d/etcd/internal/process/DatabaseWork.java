package sh.crit.e2d.etcd.internal.process;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.files.FileTree;
import sh.crit.e2d.files.ProcessInfo;

/** How far etcd or its tool has come with a database, which neither of them reports. */
final class DatabaseWork {
  private static final Logger LOGGER = LoggerFactory.getLogger(DatabaseWork.class);

  private DatabaseWork() {}

  /**
   * Returns bytes that grow while a process reads a database from disk, builds its index in memory,
   * or receives or writes one.
   *
   * @param directory where the database is
   */
  static long loaded(long pid, Path directory) {
    return ProcessHandle.of(pid).map(ProcessInfo::of).map(ProcessInfo::bytesLoaded).orElse(0L)
        + size(directory);
  }

  /** Returns the bytes that a process has written. */
  static long written(long pid) {
    return ProcessHandle.of(pid).map(ProcessInfo::of).map(ProcessInfo::bytesWritten).orElse(0L);
  }

  private static long size(Path directory) {
    try {
      return FileTree.size(directory);
    } catch (IOException e) {
      LOGGER.trace("the size of {} is unknown", directory, e);
      return 0;
    }
  }
}
