package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import sh.crit.e2d.internal.cluster.HexId;

/**
 * The heartbeat that a primary with standbys writes to its backup store every few seconds. Without
 * it a standby could not distinguish an idle primary from a dead one.
 *
 * @param cluster the primary's cluster ID
 * @param millis when the primary was at {@code revision}, in milliseconds since 1970 by its own
 *     clock
 * @param deltaMillis the primary's interval between incremental backups; 0 if it makes none
 * @param fence the ID of the failover for which the primary has stopped accepting writes at {@code
 *     revision}; 0 while it accepts writes
 */
public record Heartbeat(String cluster, long revision, long millis, long deltaMillis, long fence) {

  public static final Heartbeat NONE = new Heartbeat("", 0, 0, 0, 0);

  public boolean isOf(long clusterId) {
    return HexId.format(clusterId).equals(cluster);
  }

  public boolean exists() {
    return millis != 0;
  }

  /** Extends a timeout by twice the primary's interval between incremental backups. */
  public Duration timeout(Duration least) {
    return least.plusMillis(2 * deltaMillis);
  }
}
