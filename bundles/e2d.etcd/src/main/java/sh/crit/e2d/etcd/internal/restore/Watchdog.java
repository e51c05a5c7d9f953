package sh.crit.e2d.etcd.internal.restore;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.files.ProcessInfo;

/**
 * Ends a process that has stopped working. How long its work takes depends on the size of the
 * database and on the disk, so no fixed time would do.
 */
final class Watchdog {
  /** How long a process may do nothing. It is ended before twice that time is over. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(Watchdog.class);

  /** An etcd without work needs less than a thirtieth of a processor, for its timers. */
  private static final int IDLE_SHARE = 30;

  /** It also writes less than this in a second, for its log and to answer health checks. */
  private static final long IDLE_BYTES = 2048;

  private final Process process;
  private final Duration patience;
  private volatile boolean ended;

  /** What a process has done since it began. */
  private record Work(Duration processor, long bytes) {}

  private Watchdog(Process process, Duration patience) {
    this.process = process;
    this.patience = patience;
  }

  /** Watches a process that has just been started, until it ends. */
  static Watchdog of(Process process, Duration patience) {
    Watchdog watchdog = new Watchdog(process, patience);
    watchdog.watch(new Work(Duration.ZERO, 0));
    return watchdog;
  }

  /** Why it has ended the process; empty if it has not. */
  Optional<String> verdict() {
    return ended
        ? Optional.of("it did no work for " + patience.toSeconds() + " s, and was ended")
        : Optional.empty();
  }

  private void watch(Work before) {
    CompletableFuture<Void> unused =
        process
            .onExit()
            .completeOnTimeout(process, patience.toNanos(), TimeUnit.NANOSECONDS)
            .thenRun(() -> look(before));
  }

  private void look(Work before) {
    if (!process.isAlive()) {
      return;
    }
    ProcessInfo info = ProcessInfo.of(process.toHandle());
    Work now = new Work(info.processorTime(), info.bytesWrittenOrReadFromDisk());
    boolean computes =
        now.processor().minus(before.processor()).compareTo(patience.dividedBy(IDLE_SHARE)) > 0;
    boolean transfers = now.bytes() - before.bytes() > IDLE_BYTES * patience.toMillis() / 1000;
    if (computes || transfers || info.waitsForDisk()) {
      watch(now);
      return;
    }
    ended = true;
    LOGGER.warn("process {} of a restore: {}", process.pid(), verdict().orElseThrow());
    process.destroyForcibly();
  }
}
