package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.notice.Notice;

class RoundTriggersTest {
  private static final Duration SHORT = Duration.ofMillis(50);

  private final OperationBench bench = new OperationBench();
  private final RoundTriggers triggers = new RoundTriggers(bench.parts(), () -> {}, () -> false);

  private void pause(NodeStatus status, Duration time) {
    Memory memory = Memory.fresh(0).withFailures(0, HandScheduler.NOW + time.toNanos());
    triggers.follow(
        new Decision(
            Situation.JOINS,
            status,
            "paused",
            Optional.empty(),
            List.of(new Notice("retrying", "a retry")),
            List.of(),
            memory));
  }

  @Test
  void aLearnerGetsOneRoundAtTheEndOfAShortPause() {
    pause(NodeStatus.LEARNER, SHORT);
    pause(NodeStatus.LEARNER, SHORT);
    bench.scheduler.pass(SHORT);
    pause(NodeStatus.LEARNER, SHORT);

    assertEquals(List.of(SHORT), bench.scheduler.delays);
  }

  @Test
  void otherPausesEndWithARegularRound() {
    pause(NodeStatus.LEARNER, RoundTriggers.TICK);
    pause(NodeStatus.STARTING, SHORT);

    assertEquals(List.of(), bench.scheduler.delays);
  }
}
