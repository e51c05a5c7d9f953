package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.core.internal.engine.step.StepRunner;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch.Mode;
import sh.crit.e2d.internal.operation.Operation;

/** How an initial member starts with a backup. */
class RestoreStepsTest {
  private static final Ballot BALLOT =
      new Ballot(
          1,
          "t-1",
          List.of(new Ballot.InitialMember("n1", Observations.PEER_URL)),
          "b1",
          0,
          0,
          RestoreTerms.NONE);

  private final OperationBench bench = new OperationBench();
  private final NodeState promised =
      NodeState.NEW.withName("n1").withVote(BALLOT).withStartEmpty(true);

  private StepRunner.Outcome run(Step step) {
    bench.state = promised;
    return new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
        .run(step, "n1", promised);
  }

  private static E2dException full() {
    return new E2dException(ErrorCode.STORAGE_UNUSABLE, "test", "disk", "no space left");
  }

  /** An interrupted restore leaves gigabytes that nothing else would delete. */
  @Test
  void deletesLeftoversOfAnEarlierRestoreAtStart() {
    assertThrows(E2dException.class, () -> bench.plan(Operation.Kind.BOOTSTRAP, ""));

    assertEquals(List.of("tidy"), bench.backups.done);
  }

  @Test
  void preparingCommitsToNothing() {
    StepRunner.Outcome outcome = run(new Step.Prepare(BALLOT));

    assertNull(outcome.failure());
    assertEquals(List.of("prepare b1 as n1"), bench.backups.done);
    assertEquals(promised, bench.state);
    assertTrue(bench.launches.isEmpty());
  }

  @Test
  void startsEtcdOnThePreparedBackup() {
    StepRunner.Outcome outcome = run(new Step.Bootstrap(BALLOT));

    assertNull(outcome.failure());
    assertEquals(List.of("adopt b1"), bench.backups.done);
    assertEquals(List.of(Mode.RESTART), bench.launches.stream().map(l -> l.mode()).toList());
    assertTrue(bench.state.bootstrap().committed());
    assertFalse(bench.state.startEmpty(), "the operator's order is used up");
  }

  @Test
  void failureBeforeThereIsDataRevertsTheCommitment() {
    bench.backups.failure = Optional.of(full());

    StepRunner.Outcome outcome = run(new Step.Bootstrap(BALLOT));

    assertEquals("no space left", outcome.failure().getMessage());
    assertEquals(promised, bench.state);
    assertEquals(promised, outcome.state());
    assertTrue(bench.launches.isEmpty());
  }

  @Test
  void refusesToReplaceDataThatAppeared() {
    bench.onDisk = Observations.intact(false);

    StepRunner.Outcome outcome = run(new Step.Bootstrap(BALLOT));

    assertEquals(ErrorCode.PRECONDITION_FAILED, EngineErrors.code(outcome.failure()));
    assertTrue(bench.backups.done.isEmpty());
    assertEquals(promised, bench.state);
  }
}
