package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/** Each step against an unhealthy member asks the etcds themselves before it acts. */
class HealingStepsTest {
  private static final String OWN = voter(1).clientUrls().get(0);
  private final OperationBench bench = new OperationBench();

  private void run(Step step) {
    EngineParts parts = bench.parts();
    new StepRunner(parts, new RestartPermits(parts)).run(step, "n1", NodeState.NEW);
  }

  @Test
  void onlyTheSameProcessIsAbortedAndOnlyIfItIsStillUnresponsive() {
    bench.running = true;
    run(new Step.AbortEtcd(6, OWN));
    bench.etcds.answering = Set.of(1L);
    run(new Step.AbortEtcd(7, OWN));
    assertTrue(bench.running);

    bench.etcds.answering = Set.of();
    run(new Step.AbortEtcd(7, OWN));
    assertFalse(bench.running);
  }

  @Test
  void anEtcdThatServesAgainIsNotHalted() {
    bench.running = true;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    run(new Step.Halt(OWN));
    assertTrue(bench.running);

    bench.etcds.blocked = Set.of(1L);
    run(new Step.Halt(OWN));
    assertFalse(bench.running);
  }

  @Test
  void aMemberThatServesReadsIsNotRemovedAsUseless() {
    ClusterReading reading = cluster(voter(1), voter(2), voter(3));
    bench.etcds.reading = Optional.of(reading);
    run(new Step.RemoveUseless(reading, voter(3)));
    assertEquals(List.of(), bench.etcds.removed);

    bench.etcds.blocked = Set.of(3L);
    run(new Step.RemoveUseless(reading, voter(3)));
    assertEquals(List.of(3L), bench.etcds.removed);
  }

  private void giveUp(Duration suspension) {
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(2L, 3L);
    run(new Step.GiveUpLeadership(1, List.of(voter(2), voter(3)), suspension, OWN));
  }

  @Test
  void aLeaderThatServesAgainStays() {
    giveUp(Duration.ofSeconds(3));
    assertEquals(List.of(), bench.etcds.led);
  }

  @Test
  void aStuckLeaderHandsOverOnlyToAMemberThatServes() {
    bench.etcds.blocked = Set.of(1L, 2L, 3L);
    giveUp(Duration.ofSeconds(3));
    bench.etcds.blocked = Set.of(1L, 2L);
    giveUp(Duration.ofSeconds(3));
    assertEquals(List.of(3L), bench.etcds.led);
    assertEquals(List.of(), bench.suspensions);
  }

  @Test
  void aLeaderThatCannotBeAskedIsSuspendedIfItStillLeadsAndTheQuorumAllows() {
    bench.etcds.blocked = Set.of(1L);
    bench.etcds.keepsLeadership = true;
    bench.etcds.leaderId = 2;
    giveUp(Duration.ofSeconds(4));
    bench.etcds.leaderId = 1;
    giveUp(Duration.ZERO);
    giveUp(Duration.ofSeconds(3));
    assertEquals(List.of(Duration.ofSeconds(3)), bench.suspensions);
  }

  @Test
  void underAnAlarmNoMemberIsRemovedWhileAnotherNodeHasItsTurn() {
    ClusterReading reading = cluster(voter(1), voter(2), voter(3));
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.blocked = Set.of(3L);
    bench.lock.full = true;
    bench.reachable("n2", 2, Duration.ZERO, true, DataDescriptor.unknown(""));
    bench.questions.answers.put("n2 restarting ", "true");
    run(new Step.RemoveUseless(reading, voter(3)));
    assertEquals(List.of(), bench.etcds.removed);
    bench.questions.answers.put("n2 restarting ", "false");
    run(new Step.RemoveUseless(reading, voter(3)));
    assertEquals(List.of(3L), bench.etcds.removed);
  }

  @Test
  void theLeadershipIsNotTakenInALaterTerm() {
    bench.etcds.answering = Set.of(1L);
    run(new Step.TakeLeadership(voter(2), 3, OWN));
    assertEquals(List.of(), bench.etcds.led);
  }
}
