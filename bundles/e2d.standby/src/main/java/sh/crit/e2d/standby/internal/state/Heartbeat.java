package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import sh.crit.e2d.internal.cluster.HexId;

/**
 * The heartbeat that a primary with standbys writes to its store every few seconds. Without it a
 * standby could not distinguish an idle primary from a dead one.
 *
 * @param cluster the primary's cluster ID
 * @param millis when the primary had that revision, since 1970, by its own clock
 * @param deltaMillis how soon it stores changes; 0 for never
 * @param fence the ID of the failover for which it has stopped at that revision; 0 while it accepts
 *     writes
 */
public record Heartbeat(String cluster, long revision, long millis, long deltaMillis, long fence) {

  public static final Heartbeat NONE = new Heartbeat("", 0, 0, 0, 0);

  public boolean isOf(long clusterId) {
    return HexId.format(clusterId).equals(cluster);
  }

  public boolean exists() {
    return millis != 0;
  }

  /** Extends a timeout for the arrival of changes by twice the primary's delta interval. */
  public Duration timeout(Duration least) {
    return least.plusMillis(2 * deltaMillis);
  }
}
