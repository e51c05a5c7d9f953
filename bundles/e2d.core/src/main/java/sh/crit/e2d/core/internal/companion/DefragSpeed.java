package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import sh.crit.e2d.brain.DatabaseFile;

/** Estimates how long a member blocks its clients, and learns from members that were slower. */
final class DefragSpeed {
  private volatile double slowdown = 1;

  void record(DatabaseFile file, Duration taken) {
    slowdown = Math.max(1, (double) taken.toMillis() / file.copyTime().toMillis());
  }

  Duration pause(DatabaseFile file) {
    return Duration.ofMillis(Math.round(file.copyTime().toMillis() * slowdown));
  }

  /**
   * The longest lease that a client may give up. A member answers no keep-alive while it
   * defragments, and etcd's Go client stays with it. A third of the lease may be over before.
   */
  Duration endangeredTtl(DatabaseFile file) {
    return pause(file).multipliedBy(3).dividedBy(2);
  }
}
