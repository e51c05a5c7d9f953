package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.itests.harness.Waits;

/** Tells what happens when, and carries failures from the background to the case that waits. */
final class Journal {
  private static final Duration MAX = Duration.ofMinutes(10);

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private volatile boolean closed;

  /** Work for another thread. */
  interface Work {
    void run() throws Exception;
  }

  void say(String text) {
    if (!closed) {
      System.out.println("%tT  %s".formatted(LocalTime.now(ZoneOffset.UTC), text));
    }
  }

  /** Says nothing of what happens after the result. */
  void close() {
    closed = true;
  }

  /** Starts work whose failure fails the case. */
  void aside(Work work) {
    Thread thread =
        new Thread(() -> {
          try {
            work.run();
          } catch (Exception | AssertionError e) {
            say("FAILED: " + e);
            failure.compareAndSet(null, e);
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  void requireNoFailure() {
    if (failure.get() != null) {
      throw new AssertionError(failure.get());
    }
  }

  void await(String what, BooleanSupplier condition) {
    assertTrue(within(MAX, condition), "still waiting for " + what);
  }

  /** Returns whether a condition comes true in that time. */
  boolean within(Duration time, BooleanSupplier condition) {
    long end = System.nanoTime() + time.toNanos();
    while (!condition.getAsBoolean()) {
      requireNoFailure();
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Waits.pass(Duration.ofMillis(200));
    }
    return true;
  }
}
