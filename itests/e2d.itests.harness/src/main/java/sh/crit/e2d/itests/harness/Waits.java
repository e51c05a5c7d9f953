package sh.crit.e2d.itests.harness;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for conditions, and for the duration of a fault. */
public final class Waits {
  /**
   * The machines of tests are slow and shared; a condition that holds is noticed at once anyway.
   */
  public static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final Duration MAX = Duration.ofMinutes(3);
  private static final Duration LOOK = Duration.ofMillis(50);

  private Waits() {}

  /** Begins a wait whose condition is expensive, and so is tested less often as time passes. */
  public static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(PATIENCE)
        .pollInterval((count, before) -> Duration.ofMillis(Math.min(100L * count, 800)));
  }

  /** The same, for a condition that needs no description. */
  public static ConditionFactory await() {
    return await(null);
  }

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
