package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.NumberedFiles;

/**
 * The stack dump that etcd appends to its log on SIGQUIT. The last few dumps are kept next to the
 * log.
 */
final class StackDump {
  /** How long etcd may take to write the dump. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(StackDump.class);

  /**
   * The size limit of a dump, which has one stack per waiting request. etcd's own goroutines are
   * older and mostly come first, so their stacks usually survive the truncation.
   */
  private static final long MAX_BYTES = 16L << 20;

  private final Path log;
  private final long start;

  /** Records the current end of the log, which is where the dump will begin. */
  StackDump(Path log) {
    this.log = log;
    this.start = log.toFile().length();
  }

  /**
   * Copies the dump to a separate file. A failure is only logged, so that it does not prevent
   * etcd's restart.
   */
  void keep() {
    NumberedFiles dumps = new NumberedFiles(log.resolveSibling("etcd.stacks"));
    if (log.toFile().length() <= start) {
      LOGGER.warn("the etcd that hung has written no stack dump");
      return;
    }
    try (FileChannel from = FileChannel.open(log)) {
      dumps.begin();
      try (FileChannel to = FileChannel.open(dumps.current(), StandardOpenOption.WRITE)) {
        to.transferFrom(from.position(start), 0, MAX_BYTES);
      }
      LOGGER.warn("the stack dump of the etcd that hung is in {}", dumps.current());
    } catch (IOException e) {
      LOGGER.warn("cannot copy etcd's stack dump out of {}: {}", log, FileErrors.reason(e));
    }
  }
}
