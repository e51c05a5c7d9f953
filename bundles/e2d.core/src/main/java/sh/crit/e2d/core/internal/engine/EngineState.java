package sh.crit.e2d.core.internal.engine;

import java.util.List;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.api.service.Notice;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.waiting.WaitingState;

/**
 * The engine's state after a decision, for other threads.
 *
 * @param decision the last decision
 * @param seen the observation that it was based on
 * @param atNanos its time on the appliance's monotonic clock
 */
public record EngineState(Decision decision, Observation seen, long atNanos) {
  /** Whether this node is what it should be. */
  boolean isAtGoal() {
    return decision.status() == NodeStatus.RUNNING;
  }

  /** Whether it also waits for nothing. */
  boolean isAtRest() {
    return isAtGoal() && decision.waitingFor().isEmpty();
  }

  /**
   * The state while a requested step runs. The engine decides nothing until the step ends, which
   * can take minutes, and load balancers must not send clients to the stopped etcd meanwhile.
   */
  EngineState during(Step requested) {
    if (!(requested instanceof Step.RestartEtcd restart)) {
      return this;
    }
    Decision restarting =
        new Decision(
            decision.situation(),
            NodeStatus.DEGRADED,
            restart.defragment()
                ? "the local etcd is stopped for defragmentation"
                : "the local etcd is restarting",
            decision.step(),
            List.of(WaitingState.MOMENT.of("the local etcd to start again").as(Notice::new)),
            decision.refused(),
            decision.memory());
    return new EngineState(restarting, seen, atNanos);
  }
}
