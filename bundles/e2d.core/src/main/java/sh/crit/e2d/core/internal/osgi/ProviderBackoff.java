package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.Backoff;

/**
 * The backoff after a discovery provider has failed. During the pause, its last failure is
 * rethrown. The pause doubles with each failure, because a throttled cloud API would otherwise stay
 * throttled.
 *
 * @param failure the last failure; null for none
 * @param failures the number of consecutive failures
 * @param untilNanos when the provider may be called again
 * @param sinceNanos when the first of these failures occurred
 */
record ProviderBackoff(E2dException failure, int failures, long untilNanos, long sinceNanos) {
  private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(4), Duration.ofMinutes(1));

  static ProviderBackoff none() {
    return new ProviderBackoff(null, 0, 0, 0);
  }

  /** Throws the last failure again during the pause. */
  void check(long nowNanos) throws E2dException {
    if (failure != null && nowNanos - untilNanos < 0) {
      throw failure;
    }
  }

  /**
   * Returns the backoff after one more failure.
   *
   * @param chance a random number from 0 to 1, used as jitter
   */
  ProviderBackoff after(E2dException next, long nowNanos, double chance) {
    long pause = PAUSES.after(failures + 1).toNanos();
    return new ProviderBackoff(
        next,
        failures + 1,
        nowNanos + (long) (pause * (0.75 + chance / 4)),
        failure == null ? nowNanos : sinceNanos);
  }

  /** Returns a copy whose pause ends at the given time. */
  ProviderBackoff until(long nanos) {
    return new ProviderBackoff(failure, failures, nanos, sinceNanos);
  }

  /**
   * How long the provider has been failing, if a second attempt has failed too; otherwise empty.
   */
  Optional<Duration> lasting(long nowNanos) {
    return failures > 1 ? Optional.of(Duration.ofNanos(nowNanos - sinceNanos)) : Optional.empty();
  }
}
