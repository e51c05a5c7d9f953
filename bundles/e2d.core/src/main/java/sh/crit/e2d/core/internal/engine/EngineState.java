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
  /** Whether this node has reached its goal, the status RUNNING. */
  public boolean isAtGoal() {
    return decision.status() == NodeStatus.RUNNING;
  }

  /** Whether this node has reached its goal and is not waiting for anything. */
  public boolean isAtRest() {
    return isAtGoal() && decision.waitingFor().isEmpty();
  }
}
