package sh.crit.e2d.core.internal.engine.discovery;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.FactPoller;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

/**
 * Reports this node's readiness to the platform, which may be waiting for it before it puts the
 * machine into service or terminates it. Used on the decision thread only.
 */
final class LifecycleReporter {
  private static final Logger LOG = LoggerFactory.getLogger(LifecycleReporter.class);
  private static final Duration WHILE_AWAITED = Duration.ofSeconds(5);
  private static final Duration OTHERWISE = Duration.ofMinutes(1);

  private final FactPoller<Boolean> awaited;
  private Readiness reported = Readiness.BUSY;
  private MachineNotice notice = MachineNotice.NONE;
  private String problem = "";

  LifecycleReporter(Scheduler scheduler) {
    this.awaited = new FactPoller<>(scheduler, "lifecycle", this::answered);
  }

  void poll(Platform platform, EngineState at) {
    PlatformReport report = at.seen().peers().platform();
    Readiness now = readiness(at.decision());
    if (now != reported || report.notice() != notice) {
      reported = now;
      notice = report.notice();
      awaited.refresh();
    }
    String id = report.own().map(CloudMachine::id).orElse("");
    boolean soon = awaited.fact().value().orElse(true) || notice == MachineNotice.TERMINATION;
    NodeStatus status = at.decision().status();
    boolean copies =
        now == Readiness.BUSY && (status == NodeStatus.LEARNER || status == NodeStatus.RESTORING);
    awaited.poll(
        soon ? WHILE_AWAITED : OTHERWISE,
        () -> copies ? platform.progress(id) : platform.lifecycle(id, now));
  }

  private static Readiness readiness(Decision decision) {
    Turnover turnover = decision.memory().turnover();
    if (turnover.holds(Turnover.Condition.NOTICE)) {
      return turnover.holds(Turnover.Condition.RELEASED) ? Readiness.DISPENSABLE : Readiness.BUSY;
    }
    boolean spare =
        (decision.status() == NodeStatus.WAITING || decision.status() == NodeStatus.LEARNER)
            && turnover.holds(Turnover.Condition.STANDING_BY);
    return spare || decision.status() == NodeStatus.RUNNING ? Readiness.IN_SERVICE : Readiness.BUSY;
  }

  private void answered() {
    if (problem.isEmpty() && !awaited.fact().problem().isEmpty()) {
      LOG.warn("cannot notify the platform whether it may proceed: {}", awaited.fact().problem());
    }
    problem = awaited.fact().problem();
  }
}
