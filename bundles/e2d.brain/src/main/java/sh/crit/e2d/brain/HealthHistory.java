package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node remembers about unhealthy members.
 *
 * @param leaderSince by the current term, since when this member would lead much better than the
 *     leader
 * @param unattendedSince by the current term, since when the leader's node has not been present
 * @param uselessSince by member ID, since when a voter has served nobody; kept by the leader's node
 */
public record HealthHistory(
    Map<Long, Long> leaderSince,
    Map<Long, Long> unattendedSince,
    Map<Long, Long> uselessSince,
    Probation probation) {
  public static final HealthHistory NONE =
      new HealthHistory(Map.of(), Map.of(), Map.of(), Probation.NONE);

  public HealthHistory {
    leaderSince = Collections.unmodifiableSortedMap(new TreeMap<>(leaderSince));
    unattendedSince = Collections.unmodifiableSortedMap(new TreeMap<>(unattendedSince));
    uselessSince = Collections.unmodifiableSortedMap(new TreeMap<>(uselessSince));
  }

  /**
   * The time after its own health problem in which this member does not take the leadership.
   *
   * @param unhealthyNanos when it was last unhealthy
   * @param terms how many terms it has led while it was unhealthy
   * @param lastTerm the last of those terms
   */
  public record Probation(long unhealthyNanos, long untilNanos, int terms, long lastTerm) {
    public static final Probation NONE = new Probation(Long.MIN_VALUE, Long.MIN_VALUE, 0, -1);
  }
}
