package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.NumberedFiles;
import sh.crit.e2d.etcd.internal.binary.LogTail;

/**
 * etcd's current log file and the ones before it: {@code etcd.log}, {@code etcd.log.1} (the newest
 * of the old) and so on. Every start of etcd begins a new file, so the current one belongs to a
 * single process.
 */
final class LogFiles {
  private static final Logger LOGGER = LoggerFactory.getLogger(LogFiles.class);

  /** The maximum number of copy rounds, because etcd may write faster than e2d copies. */
  private static final int COPY_ROUNDS = 8;

  private final NumberedFiles files;
  private final long limit;

  /**
   * Creates the set of log files.
   *
   * @param directory created if missing
   * @param limit maximum size of the current file in bytes
   */
  LogFiles(Path directory, long limit) {
    this.files = new NumberedFiles(directory.resolve("etcd.log"));
    this.limit = limit;
  }

  /** Returns the current file. */
  Path current() {
    return files.current();
  }

  /** Rotates the current file and begins an empty one. */
  void begin() throws IOException {
    files.begin();
  }

  /**
   * Keeps the current file within its limit. etcd holds it open while it runs, so the file is
   * copied and then truncated; etcd appends, and so continues at the new end. What etcd writes in
   * the few microseconds between the last check and the truncation is lost.
   *
   * @param tail the reader of the file, which has read all of it and is rewound after the
   *     truncation
   * @param drain makes the reader read what was added since
   */
  void bound(LogTail tail, Runnable drain) throws IOException {
    if (tail.position() <= limit) {
      return;
    }
    try (FileChannel from =
        FileChannel.open(current(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      copyAside(from, tail, drain);
      from.truncate(0);
      tail.rewind();
    }
  }

  /**
   * Copies the log to the first old file. If that fails, as on a full disk, the log is still
   * truncated, because it must not grow further.
   */
  private void copyAside(FileChannel from, LogTail tail, Runnable drain) {
    try {
      files.shift();
      try (FileChannel to =
          FileChannel.open(files.old(1), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        long copied = 0;
        for (int round = 0; round < COPY_ROUNDS && copied < from.size(); round++) {
          drain.run();
          copied += from.transferTo(copied, tail.position() - copied, to);
        }
      }
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("file", current())
          .addKeyValue("error", e)
          .log("etcd's log is truncated without a copy");
    }
  }
}
