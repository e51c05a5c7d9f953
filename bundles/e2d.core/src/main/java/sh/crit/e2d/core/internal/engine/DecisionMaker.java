package sh.crit.e2d.core.internal.engine;

import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;

/**
 * Makes the decisions, as a pure function. Tests substitute faulty implementations to verify that
 * the simulator finds mistakes.
 */
@FunctionalInterface
public interface DecisionMaker {
  /** As {@link sh.crit.e2d.brain.Brain#decide}. */
  Decision decide(ClusterSpec spec, Observation seen, Memory memory, long nowNanos);

  /**
   * Returns the decision for an earlier observation, including a step that is only delayed by the
   * retry backoff.
   */
  default Decision plan(ClusterSpec spec, EngineState of, long nowNanos) {
    Memory then = of.decision().memory();
    Decision now = decide(spec, of.seen(), then, nowNanos);
    return now.step().isPresent()
        ? now
        : now.withStep(decide(spec, of.seen(), then.withoutPause(), nowNanos).step());
  }
}
