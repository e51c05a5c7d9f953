package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * Finds and stops the etcd of a node whose e2d process has exited. By design, etcd can outlive e2d.
 */
public final class OrphanedEtcd {
  /** How long to wait after SIGKILL, when only the kernel can delay the exit. */
  private static final Duration KERNEL_TIMEOUT = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(OrphanedEtcd.class);
  private static final long POLL_MILLIS = 10;
  private static final long REAPING_MILLIS = 5_000;

  private final NodeFiles files;

  /**
   * Does nothing yet.
   *
   * @param files the node's files
   */
  public OrphanedEtcd(NodeFiles files) {
    this.files = files;
  }

  /**
   * Finds etcd by its PID file or, if that was lost, by its arguments. Empty if etcd is not
   * running.
   *
   * @throws E2dException if the PID file cannot be read
   */
  public Optional<ProcessHandle> find() throws E2dException {
    try {
      return NodeProcesses.recordedEtcd(files)
          .or(() -> NodeProcesses.etcds(files).stream().findFirst());
    } catch (IOException e) {
      throw NodeProcesses.unreadable("launcher.stop", files.etcdPid(), e);
    }
  }

  /**
   * Sends SIGTERM, and SIGKILL after the timeout. This loses no data, because etcd writes its WAL
   * before it answers.
   *
   * @return whether etcd was running
   * @throws E2dException if it still runs afterwards
   */
  public boolean stop(Duration timeout) throws E2dException, InterruptedException {
    Optional<ProcessHandle> process = find();
    if (process.isEmpty()) {
      return false;
    }
    process.get().destroy();
    if (ended(process.get(), timeout)) {
      return true;
    }
    process.get().destroyForcibly();
    if (ended(process.get(), KERNEL_TIMEOUT)) {
      return true;
    }
    throw new E2dException(
        ErrorCode.FAILED,
        "launcher.stop",
        Long.toString(process.get().pid()),
        "etcd (process " + process.get().pid() + ") has not exited, even after SIGKILL");
  }

  /** Waits for a process to exit, even if its parent does not reap it. Returns false on timeout. */
  static boolean ended(ProcessHandle process, Duration timeout) throws InterruptedException {
    long begin = System.nanoTime();
    while (ProcessInfo.isAlive(process)) {
      if (System.nanoTime() - begin > timeout.toNanos()) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    try {
      process.onExit().get(REAPING_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("process {} has ended, but its parent has not reaped it", process.pid());
    }
    return true;
  }
}
