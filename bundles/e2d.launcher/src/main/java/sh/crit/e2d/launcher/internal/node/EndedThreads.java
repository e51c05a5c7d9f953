package sh.crit.e2d.launcher.internal.node;

import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Reports threads that die from an uncaught exception. e2d's own loops never die this way, but the
 * threads of libraries and plugins may, especially when the heap is full. Thread-safe.
 */
final class EndedThreads implements Thread.UncaughtExceptionHandler, WarningSource {
  private static final long REPORTED_NANOS = Duration.ofHours(1).toNanos();

  private volatile String name;
  private volatile Class<?> cause;
  private volatile long atNanos;

  @Override
  public void uncaughtException(Thread thread, Throwable e) {
    // Record the error first and without allocating, because logging may also run out of memory.
    if (e instanceof VirtualMachineError) {
      atNanos = System.nanoTime();
      name = thread.getName();
      cause = e.getClass();
    }
    LoggerFactory.getLogger(EndedThreads.class)
        .error("the thread {} has failed", thread.getName(), e);
  }

  @Override
  public List<String> warnings() {
    return cause == null || System.nanoTime() - atNanos > REPORTED_NANOS
        ? List.of()
        : List.of(
            "the thread "
                + name
                + " has failed with "
                + cause.getSimpleName()
                + "; if something has stopped working, run e2d detach and start e2d again; etcd"
                + " keeps serving");
  }
}
