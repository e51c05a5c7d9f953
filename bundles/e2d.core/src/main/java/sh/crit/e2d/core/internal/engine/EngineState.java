package sh.crit.e2d.core.internal.engine;

import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * The engine's state after a decision, for other threads.
 *
 * @param decision the last decision
 * @param seen the observation that it was based on
 * @param atNanos its time on e2d's monotonic clock
 */
public record EngineState(Decision decision, Observation seen, long atNanos) {
  /** Whether this node is what it should be. */
  public boolean isAtGoal() {
    return decision.status() == NodeStatus.RUNNING;
  }

  /** Whether it also waits for nothing. */
  public boolean isAtRest() {
    return isAtGoal() && decision.waitingFor().isEmpty();
  }
}
