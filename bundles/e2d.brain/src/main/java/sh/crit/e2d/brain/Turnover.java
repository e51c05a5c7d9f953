package sh.crit.e2d.brain;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node remembers while machines are replaced.
 *
 * @param since the conditions that hold, and since when each has held without interruption
 * @param named the IDs of the members that discovery has listed at some time
 */
public record Turnover(Map<Condition, Long> since, List<Long> named) {
  public static final Turnover NONE = new Turnover(Map.of(), List.of());

  public Turnover {
    since = Collections.unmodifiableSortedMap(new TreeMap<>(since));
    named = List.copyOf(named);
  }

  /** A condition whose duration the node tracks. */
  public enum Condition {
    /** The platform has sent a notice that it will take this node's machine out of service. */
    NOTICE,
    /** It is the turn of this node's member to leave. */
    TURN,
    /** All machines are being taken out of service, and no replacement is coming. */
    ALL_GO,
    /** The backup store has all the data of this node's stopped member. */
    STORED,
    /** This node's machine has a notice, and nothing depends on it, so it may be terminated. */
    RELEASED,
    /** This node is a spare (it waits to join), and the cluster needs another voter. */
    VACANCY,
    /** This node is a spare, and the cluster needs nothing from it. */
    STANDING_BY,
    /** So many voters have lost their machines that no quorum is possible. */
    MAJORITY_GONE,
    /** The machines of all other nodes that had data are gone. */
    ORPHANED
  }

  public boolean holds(Condition condition) {
    return since.containsKey(condition);
  }

  /** Returns a copy that records whether the condition currently holds. */
  public Turnover with(Condition condition, boolean holds, long nowNanos) {
    if (holds == holds(condition)) {
      return this;
    }
    Map<Condition, Long> next = new TreeMap<>(since);
    next.compute(condition, (any, before) -> holds ? nowNanos : null);
    return new Turnover(next, named);
  }
}
