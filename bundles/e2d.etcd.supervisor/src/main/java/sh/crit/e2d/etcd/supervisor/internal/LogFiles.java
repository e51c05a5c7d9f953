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
 * etcd's current log file and the rotated ones: {@code etcd.log}, {@code etcd.log.1} (the newest
 * rotated file) and so on. Every start of etcd begins a new file, so the current one belongs to a
 * single process.
 */
final class LogFiles {
  private static final Logger LOGGER = LoggerFactory.getLogger(LogFiles.class);

  /** Limits the rounds in which a growing log is copied, because etcd may outpace the copy. */
  private static final int COPY_ROUNDS = 8;

  private final NumberedFiles files;
  private final long limit;

  /**
   * Creates the set of log files.
   *
   * @param directory the log directory, which is created if it is missing
   * @param limit the maximum size of the current file in bytes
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
   * Rotates the current file if it exceeds its limit. etcd keeps the file open, so it is copied and
   * then truncated; etcd appends, and so continues at the new end. Lines that etcd writes in the
   * few microseconds between the copy and the truncation are lost.
   *
   * @param tail the reader of the file, which has read all of it and is rewound after the
   *     truncation
   * @param drain makes {@code tail} read the lines that were added in the meantime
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
   * Copies the log to {@code etcd.log.1}. If that fails, as on a full disk, the caller still
   * truncates the log, because it must not grow further.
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
