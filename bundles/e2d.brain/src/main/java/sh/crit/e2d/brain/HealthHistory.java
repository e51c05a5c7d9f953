package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node remembers about unhealthy members.
 *
 * @param leaderSince since when this node's member has been much fitter to lead than the current
 *     leader, keyed by the current Raft term
 * @param unattendedSince since when the leader's e2d process has been unreachable, keyed by the
 *     current Raft term
 * @param uselessSince since when a voter has served no clients, by member ID; tracked by the
 *     leader's node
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
   * The period after a health problem in which this member does not take over the leadership.
   *
   * @param unhealthyNanos when the member was last unhealthy
   * @param terms the number of Raft terms in which it was the leader while unhealthy
   * @param lastTerm the last of those terms
   */
  public record Probation(long unhealthyNanos, long untilNanos, int terms, long lastTerm) {
    public static final Probation NONE = new Probation(Long.MIN_VALUE, Long.MIN_VALUE, 0, -1);
  }
}
