package sh.crit.e2d.launcher.internal.node;

import java.time.Duration;
import sh.crit.e2d.files.ProcessInfo;

/**
 * Tells a process that works on much data from one that waits. A waiting etcd computes and talks
 * too, but little. For one thread. Times are from a monotonic clock, in nanoseconds.
 */
final class ProcessWork {
  private static final long WINDOW = Duration.ofSeconds(2).toNanos();
  private static final long LEAST_BYTES = 256 * 1024;

  /** A tenth of a processor. */
  private static final long LEAST_SHARE = 10;

  private final ProcessHandle process;
  private final boolean computes;
  private long since;
  private long bytes;
  private long cpuNanos;

  /**
   * @param computes whether processor time counts too, and not only reading and writing
   */
  ProcessWork(ProcessHandle process, boolean computes, long now) {
    this.process = process;
    this.computes = computes;
    look(now);
  }

  long pid() {
    return process.pid();
  }

  /** Whether it has worked lately. Answers no until two seconds have passed since the last look. */
  boolean advances(long now) {
    long elapsed = now - since;
    if (elapsed < WINDOW) {
      return false;
    }
    long bytesBefore = bytes;
    long cpuBefore = cpuNanos;
    look(now);
    return bytes - bytesBefore >= LEAST_BYTES
        || (computes && (cpuNanos - cpuBefore) * LEAST_SHARE >= elapsed);
  }

  private void look(long now) {
    since = now;
    bytes = ProcessInfo.of(process).bytesMoved();
    cpuNanos = ProcessInfo.of(process).processorTime().toNanos();
  }
}
