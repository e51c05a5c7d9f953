package sh.crit.e2d.core.internal.operation.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.cluster.PodSet.Pod;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/** This node is the pod p-1 and leads; p-2 and p-0 have the members 2 and 3. */
class PodUpdatesTest {
  private final OperationBench bench = new OperationBench();
  private final List<String> evicted = new ArrayList<>();
  private Set<String> outdated = Set.of("p-0", "p-1", "p-2");
  private int replicas = 3;
  private boolean unresponsive;
  private boolean losesEvictions;
  private Runnable underLock = () -> {};

  private final class Pods implements Orchestrator {
    @Override
    public Optional<PodSet> read(Query query) throws E2dException {
      failIf(unresponsive);
      bench.lock.claim.ifPresent(claim -> underLock.run());
      List<Pod> pods =
          Stream.of("p-0", "p-1", "p-2")
              .map(n -> new Pod(n, n, outdated.contains(n), true, true, evicted.contains(n)))
              .toList();
      return Optional.of(new PodSet("p", replicas, pods));
    }

    @Override
    public void evict(Query query, Pod pod) throws E2dException {
      failIf(losesEvictions);
      evicted.add(pod.name());
    }
  }

  PodUpdatesTest() {
    bench.name = "p-1";
    bench.running = true;
    bench.orchestrator = Optional.of(new Pods());
    bench.reachable("p-2", 2, Duration.ZERO, true, Observations.intact(false));
    bench.reachable("p-0", 3, Duration.ZERO, true, Observations.intact(false));
    bench.etcds.reading = Optional.of(cluster(member(1), member(2), member(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  private static void failIf(boolean fails) throws E2dException {
    if (fails) {
      throw new E2dException(ErrorCode.UNREACHABLE, "test", "", "no answer");
    }
  }

  private static Member member(int id) {
    Member voter = BenchEtcds.voter(id);
    return new Member(id, "p-" + id % 3, voter.peerUrls(), voter.clientUrls(), false);
  }

  private void assertEndsWith(String waiting, String... pods) {
    PodUpdates updates = bench.operations().updates();
    for (int look = 0; look < 3; look++) {
      updates.follow();
      bench.scheduler.pass(Duration.ofSeconds(10));
    }
    assertEquals(List.of(pods), evicted);
    assertTrue(updates.waiting().toString().contains(waiting), updates.waiting().toString());
  }

  @Test
  void evictsOnePodUnderTheLock() {
    assertEndsWith("p-2 is terminating", "p-2");
    assertEquals(1, bench.lock.claims.size());
    assertEquals(List.of(), bench.etcds.led);
  }

  @Test
  void theLeaderHandsOverFirst() {
    outdated = Set.of("p-1");
    assertEndsWith("[]", "p-1");
    assertEquals(List.of(3L), bench.etcds.led);
  }

  @Test
  void decidesAgainUnderTheLock() {
    underLock = () -> bench.etcds.blocked = Set.of(3L);
    assertEndsWith("p-0 is catching up");
  }

  @Test
  void asksTheOthersWhomTheyReach() {
    bench.questions.answers.put("p-0 unreached ", "p-1");
    assertEndsWith("p-0 cannot reach p-1");
  }

  @Test
  void waitsForARestartEvenIfTheDatabaseIsTooFullForTheLock() {
    bench.lock.full = true;
    bench.questions.answers.put("p-0 restarting ", "true");
    assertEndsWith("p-0 is restarting its etcd or removing a member");
  }

  @Test
  void aPauseStopsTheUpdate() {
    bench.state = bench.state.withStance(Stance.PAUSED);
    assertEndsWith("p-1 is paused");
  }

  @Test
  void keepsTheLockWhileAnEvictionMayStillArrive() {
    losesEvictions = true;
    assertEndsWith("another change of the cluster is in progress, 'update pod p-2'");
  }

  @Test
  void noEtcdRestartsBesideATerminatingPod() {
    evicted.add("p-2");
    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Operation.Kind.RESTART, ""));
    assertTrue(e.getMessage().contains("the pod p-2 is terminating"), e.getMessage());
  }

  @Test
  void etcdRestartsWhileKubernetesIsUnresponsive() throws E2dException {
    unresponsive = true;
    assertTrue(bench.operation(Operation.Kind.RESTART, "").done());
    assertEquals(1, bench.pods.warnings().size());
  }

  @Test
  void aSurplusLeaderHandsOverAndLeavesBeforeItStops() {
    replicas = 1;
    bench.duringPause(() -> bench.etcds.reading = Optional.of(cluster(member(3), member(2))));
    bench.operations().updates().beforeStop();
    assertEquals(List.of(3L), bench.etcds.led);
    assertEquals(List.of(1L), bench.etcds.removed);
  }

  @Test
  void onlyALeaderHandsOverWhenItsPodIsDeleted() {
    bench.etcds.leaderId = 1;
    bench.operations().beforeStop();
    assertEquals(List.of(2L), bench.etcds.led);

    bench.etcds.leaderId = 2;
    bench.operations().beforeStop();
    assertEquals(List.of(2L), bench.etcds.led);
  }

  @Test
  void aStopIsDelayedOnlyWhileTheSetShrinks() {
    PodUpdates updates = bench.operations().updates();
    updates.beforeStop();
    assertEquals(HandScheduler.NOW, bench.scheduler.nanos());
    replicas = 2;
    updates.beforeStop();
    assertEquals(Duration.ofSeconds(45).toNanos(), bench.scheduler.nanos() - HandScheduler.NOW);
    assertEquals(List.of(), bench.etcds.removed);
  }
}
