package sh.crit.e2d.snapshot.internal.osgi;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Provides the system clock and a thread pool. The pool has several threads, so that neither
 * restore tests nor incremental backups delay full backups.
 */
final class ThreadTiming implements Timing, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadTiming.class);
  private static final int THREADS = 10;
  private static final long CLOSE_SECONDS = 10;

  private final ScheduledExecutorService threads = Loop.scheduler("e2d-backup", THREADS);

  @Override
  public Instant instant() {
    return Instant.now();
  }

  @Override
  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime());
  }

  @Override
  public void after(Duration delay, Runnable task) {
    Loop.schedule(threads, delay, task);
  }

  /** Interrupts running tasks, and waits briefly for them to stop. */
  @Override
  public void close() {
    threads.shutdownNow();
    try {
      if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("a backup did not stop within {} s; no longer waiting for it", CLOSE_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
