package sh.crit.e2d.itests.chaos;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for conditions, and for the duration of a fault. */
public final class Waits {
  private static final Duration MAX = Duration.ofMinutes(3);
  private static final Duration LOOK = Duration.ofMillis(50);

  private Waits() {}

  /**
   * Waits for a condition.
   *
   * @return how long it took
   * @throws IllegalStateException if it does not hold within three minutes
   */
  public static Duration until(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    if (!within(MAX, condition)) {
      throw new IllegalStateException("still waiting after " + MAX.toSeconds() + " s for " + what);
    }
    return since(start);
  }

  /** Waits for a condition, which is tested at least once, and returns whether it came true. */
  public static boolean within(Duration time, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (since(start).compareTo(time) > 0) {
        return false;
      }
      pass(LOOK);
    }
    return true;
  }

  /** Returns the time since a value of {@link System#nanoTime}. */
  public static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  /** Returns a time as the report shows it. */
  public static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
  }

  /** Waits while a fault lasts. */
  public static void pass(Duration time) {
    try {
      boolean never = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
      if (never) {
        throw new IllegalStateException("time has stopped");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
