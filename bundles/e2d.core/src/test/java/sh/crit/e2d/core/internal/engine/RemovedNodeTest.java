package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.observe.ObservationNotes;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.core.internal.engine.step.StepRunner;

/** What a node remembers about the cluster that removed it. */
class RemovedNodeTest {
  private static final NodeState HELD = NodeState.NEW.withName("n1").withHeldData(true);

  private final OperationBench bench = new OperationBench();

  private void run(Step step, NodeState before) {
    bench.onDisk = Observations.intact(false);
    bench.state = before;
    assertNull(
        new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
            .run(step, "n1", before)
            .failure());
    assertTrue(bench.onDisk.isAbsent(), "the data is aside");
  }

  @ParameterizedTest
  @ValueSource(strings = {"removed", "left", "corrupt"})
  void savesWhichClusterRemovedTheNode(String reason) {
    run(new Step.MoveAside(reason, 0xc1), HELD);

    assertEquals(HELD.withRemovedBy(0xc1), bench.state);
  }

  @Test
  void forgetsRemovalWithoutSurvivingCluster() {
    run(new Step.MoveAside("behind-backup", 0), HELD);

    assertEquals(HELD.withHeldData(false), bench.state);
  }

  @Test
  void failedJoinKeepsState() {
    NodeState removed = HELD.withRemovedBy(0xc1);

    run(new Step.MoveAside("uninitialised", 0), removed);

    assertEquals(0xc1, bench.state.removedBy());
  }

  @Test
  void forgetsRemovalOnceItHasDataAgain() {
    NodeState noted =
        ObservationNotes.of(
            HELD.withRemovedBy(0xc1),
            Observations.of(Observations.intact(true), true, Optional.empty()));

    assertEquals(HELD, noted);
  }
}
