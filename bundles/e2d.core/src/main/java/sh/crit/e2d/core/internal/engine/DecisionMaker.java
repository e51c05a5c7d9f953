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
   * Decides on an earlier observation, and includes a step that is only held back by the retry
   * pause.
   */
  default Decision plan(ClusterSpec spec, EngineState of, long nowNanos) {
    Memory then = of.decision().memory();
    Decision now = decide(spec, of.seen(), then, nowNanos);
    return now.step().isPresent()
        ? now
        : now.withStep(decide(spec, of.seen(), then.withoutPause(), nowNanos).step());
  }
}
