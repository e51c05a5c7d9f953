package sh.crit.e2d.core.internal.engine;

import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Observation;

/**
 * Decides the engine's next step, as a pure function. Tests substitute faulty implementations to
 * verify that the cluster simulator detects wrong decisions.
 */
@FunctionalInterface
public interface DecisionMaker {
  /** See {@link sh.crit.e2d.brain.Brain#decide}. */
  Decision decide(ClusterSpec spec, Observation seen, Memory memory, long nowNanos);

  /**
   * Returns what would be decided now, given the observation in {@code of}. The result includes a
   * step even if the retry backoff still delays that step.
   */
  default Decision plan(ClusterSpec spec, EngineState of, long nowNanos) {
    Memory then = of.decision().memory();
    Decision now = decide(spec, of.seen(), then, nowNanos);
    return now.step().isPresent()
        ? now
        : now.withStep(decide(spec, of.seen(), then.withoutPause(), nowNanos).step());
  }
}
