package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node remembers about sick members.
 *
 * @param leaderSince by the current term, since when this member would lead much better than the
 *     leader
 * @param unattendedSince by the current term, since when the leader's node has not been present
 * @param uselessSince by member ID, since when a voter has served nobody; kept by the leader's node
 */
public record Sickness(
    Map<Long, Long> leaderSince,
    Map<Long, Long> unattendedSince,
    Map<Long, Long> uselessSince,
    Probation probation) {
  public static final Sickness NONE = new Sickness(Map.of(), Map.of(), Map.of(), Probation.NONE);

  public Sickness {
    leaderSince = Collections.unmodifiableSortedMap(new TreeMap<>(leaderSince));
    unattendedSince = Collections.unmodifiableSortedMap(new TreeMap<>(unattendedSince));
    uselessSince = Collections.unmodifiableSortedMap(new TreeMap<>(uselessSince));
  }

  /**
   * The time after its own sickness in which this member does not take the leadership.
   *
   * @param sickNanos when it was last sick
   * @param terms how many terms it has led while it was sick
   * @param lastTerm the last of those terms
   */
  public record Probation(long sickNanos, long untilNanos, int terms, long lastTerm) {
    public static final Probation NONE = new Probation(Long.MIN_VALUE, Long.MIN_VALUE, 0, -1);
  }
}
