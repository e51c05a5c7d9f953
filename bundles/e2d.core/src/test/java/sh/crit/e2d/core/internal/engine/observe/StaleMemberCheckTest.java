package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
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
import sh.crit.e2d.core.internal.engine.step.StepRunner;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/** A live member is not removed only because a node without data has its address. */
class StaleMemberCheckTest {
  private static final Duration NOW = Duration.ofSeconds(1);

  private final OperationBench bench = new OperationBench();
  private final ClusterReading reading = cluster(voter(1), voter(2), voter(3));

  StaleMemberCheckTest() {
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.answering = Set.of(1L, 2L);
  }

  private Exception failure() {
    return new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
        .run(new Step.RemoveStale(reading, voter(3)), "n5", NodeState.NEW)
        .failure();
  }

  private void refusedOver(String part) {
    E2dException failure = (E2dException) failure();
    assertEquals(ErrorCode.PRECONDITION_FAILED, failure.code());
    assertTrue(failure.getMessage().contains(part), failure.getMessage());
    assertEquals(List.of(), bench.etcds.removed);
  }

  private void removed() {
    assertNull(failure());
    assertEquals(List.of(3L), bench.etcds.removed);
  }

  private static DataDescriptor dataOf(long clusterId, long memberId) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, clusterId, memberId, "n3", 4, 4, 95, 40, List.of(), "");
  }

  @Test
  void refusesWhileAnotherNodeHasTheData() {
    bench.reachable("n3", 4, NOW, true, dataOf(0xc1, 3));
    refusedOver("node n3 at 10.0.0.4:7980 has its data");
  }

  @Test
  void ignoresDataOfOtherMembers() {
    bench.reachable("n2", 2, NOW, true, dataOf(0xc1, 2));
    bench.reachable("n6", 6, NOW, true, dataOf(0xc2, 3));
    removed();
  }

  @Test
  void ignoresMessagesFromBeforeTheDataWasLost() {
    bench.reachable("n3", 3, NOW, true, dataOf(0xc1, 3));
    removed();
  }

  @Test
  void refusesWhileTheMemberAnswers() {
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    refusedOver("the member answers");
  }

  @Test
  void refusesWithoutAQuorumOfTheOthers() {
    bench.etcds.answering = Set.of(2L);
    refusedOver("only 1 of the 2 voters that would remain answer");
  }

  @Test
  void allowsRemovalOfADeadMember() {
    removed();
  }
}
