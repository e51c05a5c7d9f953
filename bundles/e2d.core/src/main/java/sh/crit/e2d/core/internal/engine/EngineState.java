package sh.crit.e2d.core.internal.engine;

import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * A snapshot of the engine's state after a decision, which other threads may read.
 *
 * @param decision the last decision
 * @param seen the observation that the decision was based on
 * @param atNanos the time of the decision on e2d's monotonic clock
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
