package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A clock that stops while this process is not running. It treats every long gap between two calls
 * as such a pause, so a loop that never blocks must read the clock regularly. Thread-safe.
 */
final class AwakeClock {
  private static final long MAX_GAP_NANOS = Duration.ofSeconds(4).toNanos();

  private final LongSupplier nanos;
  private long last;
  private long awake;

  AwakeClock(LongSupplier nanos) {
    this.nanos = nanos;
    this.last = nanos.getAsLong();
  }

  synchronized long millis() {
    long now = nanos.getAsLong();
    if (now - last <= MAX_GAP_NANOS) {
      awake += now - last;
    }
    last = now;
    return TimeUnit.NANOSECONDS.toMillis(awake);
  }
}
