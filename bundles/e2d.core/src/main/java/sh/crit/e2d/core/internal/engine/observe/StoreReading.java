package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.step.Restorer;

/**
 * Distinguishes a backup store that is slow to read from one that hangs. All nodes wait for a slow
 * store, because it may have the newest backup. Used on the decision thread only.
 */
final class StoreReading {
  /**
   * How long a read may make no progress. The limit is generous, because continuing without the
   * store may lose writes that exist only there.
   */
  static final Duration SILENCE = Duration.ofMinutes(30);

  static final String HANGS = "it has not answered for " + HumanText.duration(SILENCE);

  private boolean begun;
  private long progress;
  private long movedNanos;

  /**
   * Whether a read of the store is under way and has made no progress for too long.
   *
   * @param current the current value of {@link Restorer#progress}
   */
  boolean hangs(boolean reading, long current, long nowNanos) {
    if (!reading || !begun || current != progress) {
      movedNanos = nowNanos;
    }
    begun = reading;
    progress = current;
    return nowNanos - movedNanos > SILENCE.toNanos();
  }
}
