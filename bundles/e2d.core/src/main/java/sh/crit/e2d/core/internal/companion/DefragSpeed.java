package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import sh.crit.e2d.brain.DatabaseFile;

/**
 * Estimates how long a defragmentation blocks a member's clients, using the speed of the last
 * defragmentation if there was one.
 */
final class DefragSpeed {
  /**
   * The margin on the estimate. A defragmentation cannot be aborted, and takes several times as
   * long on a busy machine.
   */
  private static final int SAFETY_FACTOR = 4;

  private record Measurement(long inUse, double slowdown) {}

  private volatile Measurement last = new Measurement(0, 1);

  void record(DatabaseFile file, Duration taken) {
    last = new Measurement(file.inUse(), (double) taken.toMillis() / file.copyTime().toMillis());
  }

  /**
   * Estimates how long clients are blocked. If the last speed was measured on a much smaller
   * database, it can raise the default estimate but not lower it.
   */
  Duration pause(DatabaseFile file) {
    Measurement known = last;
    boolean comparable = known.inUse() >= file.inUse() / 2;
    double slowdown = comparable ? known.slowdown() : Math.max(1, known.slowdown());
    return Duration.ofMillis(Math.max(1000, Math.round(file.copyTime().toMillis() * slowdown)));
  }

  /**
   * Returns the longest TTL at which a client may lose its lease. A member answers no keep-alives
   * while it defragments, and etcd's Go client does not switch to another member. A third of the
   * TTL may already have passed when the defragmentation begins.
   */
  Duration endangeredTtl(DatabaseFile file) {
    return pause(file).multipliedBy(SAFETY_FACTOR * 3).dividedBy(2);
  }
}
