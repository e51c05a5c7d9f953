package sh.crit.e2d.etcd.restore.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.common.process.ProcessWork;

/**
 * Kills a process that has stopped making progress. A fixed timeout would not do, because the time
 * that its work takes depends on the size of the database and on the disk.
 */
final class Watchdog {
  /** How long a process may be idle. It is killed before twice that time has passed. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(Watchdog.class);

  /**
   * A process that uses less than 1/30 of a CPU may be idle, because etcd's timers use some CPU.
   */
  private static final int IDLE_SHARE = 30;

  /** An idle etcd writes fewer bytes per second than this, for logging and health checks. */
  private static final long IDLE_BYTES = 2048;

  private final Process process;
  private final Duration patience;
  private final ProcessWork work;
  private volatile boolean ended;

  private Watchdog(Process process, Duration patience) {
    this.process = process;
    this.patience = patience;
    this.work = new ProcessWork(process.toHandle(), ProcessInfo::bytesWrittenOrReadFromDisk);
  }

  /** Watches a process that has just been started, until it exits. */
  static Watchdog of(Process process, Duration patience) {
    Watchdog watchdog = new Watchdog(process, patience);
    watchdog.watch();
    return watchdog;
  }

  /** Returns why the watchdog killed the process; empty if it did not kill it. */
  Optional<String> verdict() {
    return ended
        ? Optional.of("it made no progress for " + patience.toSeconds() + " s, and was killed")
        : Optional.empty();
  }

  private void watch() {
    CompletableFuture<Void> _ =
        process
            .onExit()
            .completeOnTimeout(process, patience.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(this::endIfIdle);
  }

  private void endIfIdle() {
    if (!process.isAlive()) {
      return;
    }
    ProcessWork.Amount done = work.sinceLastCall();
    boolean computes = done.processor().compareTo(patience.dividedBy(IDLE_SHARE)) > 0;
    boolean transfers = done.bytes() > IDLE_BYTES * patience.toMillis() / 1000;
    // A process that waits for a slow disk or a busy CPU shows little work, but is not idle.
    boolean isHeldUp = !ProcessInfo.of(process.toHandle()).busyThreads().isEmpty();
    if (computes || transfers || isHeldUp) {
      watch();
      return;
    }
    ended = true;
    LOGGER.warn("process {} of a restore: {}", process.pid(), verdict().orElseThrow());
    process.destroyForcibly();
  }
}
