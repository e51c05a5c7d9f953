package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;

/**
 * The pause after a provider's failures, during which its last failure is repeated. It doubles each
 * time, because a throttled cloud API would otherwise stay throttled.
 *
 * @param failure the last failure; null for none
 * @param pauseNanos the length of the pause, before a random part is taken off
 * @param untilNanos when the provider may be asked again
 * @param sinceNanos when it first failed
 */
record ProviderBackoff(E2dException failure, long pauseNanos, long untilNanos, long sinceNanos) {
  private static final long MIN = Duration.ofSeconds(4).toNanos();
  private static final long MAX = Duration.ofMinutes(1).toNanos();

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
   * The pause after one more failure.
   *
   * @param chance random, from 0 to 1
   */
  ProviderBackoff after(E2dException next, long nowNanos, double chance) {
    long pause = pauseNanos == 0 ? MIN : Math.min(2 * pauseNanos, MAX);
    return new ProviderBackoff(
        next,
        pause,
        nowNanos + (long) (pause * (0.75 + chance / 4)),
        failure == null ? nowNanos : sinceNanos);
  }

  /**
   * How long the provider has been failing, if a second attempt has failed too; otherwise empty.
   */
  Optional<Duration> lasting(long nowNanos) {
    return pauseNanos > MIN
        ? Optional.of(Duration.ofNanos(nowNanos - sinceNanos))
        : Optional.empty();
  }
}
