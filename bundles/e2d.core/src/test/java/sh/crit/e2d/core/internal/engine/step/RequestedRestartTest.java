package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.notice.Notice;

/** {@code /ready}, {@code e2d status} and gossip all report the status in the engine's snapshot. */
class RequestedRestartTest {
  private final OperationBench bench = new OperationBench();

  @ParameterizedTest
  @CsvSource({
    "false, the local etcd is restarting",
    "true, the local etcd is stopped for defragmentation"
  })
  void theNodeIsDegradedUntilTheRestartEnds(boolean defragment, String reason) {
    Engine engine = healthyMember();
    List<Decision> meanwhile = new ArrayList<>();

    CompletableFuture<Void> done =
        engine.perform(new Step.RestartEtcd("", Observations.CLIENT_URL, false, defragment));
    engine.wake();
    bench.scheduler.execute(() -> meanwhile.add(engine.snapshot().orElseThrow().decision()));
    bench.scheduler.run();

    assertEquals(NodeStatus.DEGRADED, meanwhile.get(0).status());
    assertEquals(reason, meanwhile.get(0).reason());
    assertEquals("restarting", meanwhile.get(0).waits().get(0).code());
    assertTrue(done.isDone() && !done.isCompletedExceptionally(), done::toString);
    assertEquals(NodeStatus.RUNNING, engine.snapshot().orElseThrow().decision().status());
  }

  @Test
  void theOtherNodesWaitForIt() {
    Engine engine = healthyMember();
    var _ = engine.perform(new Step.RestartEtcd("", Observations.CLIENT_URL, false, true));
    engine.wake();
    bench.scheduler.run();

    assertEquals(
        List.of(
            "[restarting] etcd on n1 to start after a planned defragmentation; this wait needs no action"),
        RequestedRestart.waitsFor(bench.published).stream().map(Notice::line).distinct().toList());
  }

  /** An etcd that shuts down refuses clients, but still votes, so a quorum answers. */
  @Test
  void theNetworkIsNotBlamedWhileEtcdShutsDown() {
    bench.etcds.answering = Set.of(3L);
    bench.etcds.reading =
        Optional.of(
            BenchEtcds.cluster(BenchEtcds.voter(1), BenchEtcds.voter(2), BenchEtcds.voter(3)));
    Engine engine = healthyMember();
    NodeService service = bench.service(engine);
    bench.scheduler.pass(Duration.ofSeconds(20));
    List<String> meanwhile = new ArrayList<>();

    var _ = engine.perform(new Step.RestartEtcd("", Observations.CLIENT_URL, false, true));
    engine.wake();
    bench.scheduler.execute(() -> meanwhile.addAll(service.nodeStatus().warnings()));
    bench.scheduler.run();

    String warnings = meanwhile.toString();
    assertTrue(warnings.contains("not answering: n1") && !warnings.contains("firewalls"), warnings);
  }

  private Engine healthyMember() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    Engine engine =
        bench.engine(
            bench.parts().discovery(),
            (spec, seen, memory, now) ->
                new Decision(
                    Situation.NONE,
                    NodeStatus.RUNNING,
                    "voting member",
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    memory));
    engine.start();
    bench.scheduler.run();
    return engine;
  }
}
