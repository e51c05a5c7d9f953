package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.internal.cluster.ClusterReading;

/** Automatic removals and operators' operations exclude each other. */
class TurnStepsTest {
  private final OperationBench bench = new OperationBench();
  private final ClusterReading reading = cluster(voter(1), voter(2), voter(3));
  private final List<Step> removals =
      List.of(new Step.RemoveMember(reading, voter(3), true), new Step.Leave(reading, voter(3)));

  TurnStepsTest() {
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.answering = Set.of(1L, 2L);
  }

  private Exception failure(Step step) {
    return new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
        .run(step, "n1", NodeState.NEW)
        .failure();
  }

  @Test
  void removesNoMemberDuringAnOperation() {
    bench.lock.claim = Optional.of("'remove n2' on n3");

    for (Step step : removals) {
      assertEquals(ErrorCode.REFUSED_FOR_NOW, ((E2dException) failure(step)).code());
    }
    assertEquals(List.of(), bench.etcds.removed);
  }

  /** The node of a stale member cannot join until it is removed, and no operation relies on it. */
  @Test
  void removesStaleMemberWithoutTheLock() {
    bench.lock.claim = Optional.of("'remove n2' on n3");

    assertNull(failure(new Step.RemoveStale(reading, voter(3))));
    assertEquals(List.of(3L), bench.etcds.removed);
  }

  @Test
  void removalTakesTheLock() {
    for (Step step : removals) {
      assertNull(failure(step));
    }
    assertEquals(List.of(3L, 3L), bench.etcds.removed);
    assertEquals(2, bench.lock.claims.size());
    assertEquals(Optional.empty(), bench.lock.claim);
  }
}
