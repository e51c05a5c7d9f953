package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.core.internal.engine.step.StepRunner;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Names of the domain "invalid" never resolve. */
class MemberNamesTest {
  private final OperationBench bench = new OperationBench();
  private final ClusterReading reading = cluster(voter(1), voter(2));

  @BeforeEach
  void answer() {
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.answering = Set.of(1L, 2L);
    bench.reachable("n1", 1, Duration.ofSeconds(1), true, DataDescriptor.absent());
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, DataDescriptor.absent());
  }

  private Exception run(Step step) {
    return new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
        .run(step, "n3", NodeState.NEW)
        .failure();
  }

  private void assertWaits(Step step, String why) {
    Exception failure = run(step);

    assertEquals(ErrorCode.REFUSED_FOR_NOW, ((E2dException) failure).code());
    assertTrue(failure.getMessage().startsWith(why), failure.getMessage());
    assertEquals(Map.of(), bench.etcds.readdressed);
  }

  @Test
  void noMemberIsAddedThatAnotherCannotFind() {
    bench.questions.answers.put("n1 resolves n3.lan", "yes");
    bench.questions.answers.put("n2 resolves n3.lan", "no");

    assertWaits(
        new Step.AddLearner(reading, "http://n3.lan:2380"),
        "these nodes cannot resolve n3.lan: n2; add it to DNS or to /etc/hosts there");
    assertWaits(
        new Step.UpdateAddress(reading, 1, "http://n3.lan:2380"),
        "these nodes cannot resolve n3.lan: n2;");
  }

  @Test
  void unreachableNodesAndEarlierVersionsAreNoObstacle() {
    assertNull(run(new Step.UpdateAddress(reading, 1, "http://n3.lan:2380")));
    assertEquals(Map.of(1L, "http://n3.lan:2380"), bench.etcds.readdressed);
  }

  @Test
  void addressesNeedNoNameService() {
    bench.questions.answers.put("n1 resolves 10.0.0.3", "no");

    assertNull(run(new Step.UpdateAddress(reading, 1, "http://10.0.0.3:2380")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2.invalid", "n_2.invalid"})
  void noMemberIsAddedThatCannotFindTheOthers(String name) {
    String url = "http://" + name + ":2380";
    Member named = new Member(2, "n2", List.of(url), voter(2).clientUrls(), false);
    NodeInfo peer =
        new NodeInfo(
            "n2",
            "i2",
            url,
            "http://" + name + ":2379",
            new HostPort(name, 7980),
            3,
            "token",
            NodeStatus.RUNNING,
            "",
            true,
            DataDescriptor.absent(),
            BootstrapRecord.NONE,
            Optional.empty(),
            List.of(),
            Optional.of(Stance.ACTIVE),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    bench.sightings.add(new PeerSighting(peer, HandScheduler.NOW));
    ClusterReading now = cluster(voter(1), named);
    bench.etcds.reading = Optional.of(now);

    assertWaits(
        new Step.AddLearner(now, "http://10.0.0.3:2380"),
        "this machine cannot resolve " + name + "; add it to DNS or to /etc/hosts here");
  }
}
