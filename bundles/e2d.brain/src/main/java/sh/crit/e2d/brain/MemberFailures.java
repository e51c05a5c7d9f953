package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records since when members of the cluster have been failing, as seen by this node. Time counts
 * only while this node sees a quorum and observes regularly. If this node's process was suspended,
 * the count starts again from zero.
 *
 * @param absentSince by member ID, since when neither the member's node nor its etcd has been
 *     reachable
 * @param learnerSince by member ID, since when a learner has been waiting for promotion
 * @param lookedNanos the time of this node's last observation
 * @param quorumNanos when this node last saw a cluster with a quorum, under any leader; if it has
 *     seen none yet, when it started to observe
 */
public record MemberFailures(
    Map<Long, Long> absentSince, Map<Long, Long> learnerSince, long lookedNanos, long quorumNanos) {
  public MemberFailures {
    absentSince = Collections.unmodifiableSortedMap(new TreeMap<>(absentSince));
    learnerSince = Collections.unmodifiableSortedMap(new TreeMap<>(learnerSince));
  }

  /** Returns an instance without failures that keeps the given time of the last quorum. */
  public static MemberFailures begun(long nowNanos, long quorumNanos) {
    return new MemberFailures(Map.of(), Map.of(), nowNanos, quorumNanos);
  }

  /** No failures so far. */
  public static MemberFailures begun(long nowNanos) {
    return begun(nowNanos, nowNanos);
  }
}
