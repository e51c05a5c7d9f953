package sh.crit.e2d.etcd.restore.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.etcd.internal.binary.ProcessTable;

/**
 * Kills the processes that a killed e2d process has left behind. They are recognized by a
 * command-line argument with a path that only e2d uses.
 */
final class LeftoverProcesses {
  private static final Logger LOGGER = LoggerFactory.getLogger(LeftoverProcesses.class);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_NANOS = Duration.ofMillis(5).toNanos();

  private LeftoverProcesses() {}

  /**
   * Kills every process with this argument. None of them holds data that is still needed.
   *
   * @param path the path in the argument
   * @throws IOException if a process does not exit; its files must then not be touched
   */
  static void end(String argument, Path path) throws IOException {
    for (ProcessHandle handle : ProcessTable.withArgument(argument, path)) {
      LOGGER
          .atInfo()
          .addKeyValue("pid", handle.pid())
          .addKeyValue("argument", argument)
          .log("stopping a process that a previous e2d process left behind");
      handle.destroyForcibly();
      awaitEnd(handle);
    }
    List<Long> left =
        ProcessTable.withArgument(argument, path).stream().map(ProcessHandle::pid).toList();
    if (!left.isEmpty()) {
      throw new IOException("processes " + left + " with " + argument + " do not exit");
    }
  }

  private static void awaitEnd(ProcessHandle handle) {
    long end = System.nanoTime() + END_TIMEOUT.toNanos();
    while (ProcessInfo.isAlive(handle) && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
