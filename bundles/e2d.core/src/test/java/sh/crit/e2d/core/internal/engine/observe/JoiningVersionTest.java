package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.core.internal.engine.step.StepRunner;
import sh.crit.e2d.internal.cluster.ClusterReading;

/** A new member must not bring a version that could not follow on the cluster's data. */
class JoiningVersionTest {
  private final OperationBench bench = new OperationBench();
  private final ClusterReading reading = cluster(voter(1), voter(2));

  @BeforeEach
  void answer() {
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.answering = Set.of(1L, 2L);
  }

  private void assertWaits(String version, String why) {
    bench.binaryManager.version = version;
    for (Step step :
        List.of(
            new Step.AddLearner(reading, "http://10.0.0.3:2380"),
            new Step.Join(reading, 1, List.of()))) {
      Exception failure =
          new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
              .run(step, "n3", NodeState.NEW)
              .failure();

      assertEquals(ErrorCode.REFUSED_FOR_NOW, ((E2dException) failure).code());
      assertTrue(failure.getMessage().contains(why), failure.getMessage());
      assertEquals(List.of(), bench.launches);
    }
  }

  @Test
  void waitsForMembersThatMayBeUpgraded() {
    bench.etcds.version = "3.5.25";

    assertWaits("3.6.17", "upgrade all members to 3.5.26 or a later 3.5 first");
    assertDoesNotThrow(() -> require("3.5.16"));
    bench.etcds.version = "3.5.26";
    assertDoesNotThrow(() -> require("3.6.17"));
  }

  @Test
  void joinsNoClusterOfALaterMinorVersion() {
    bench.etcds.version = "3.6.17";

    assertWaits("3.5.33", "etcd 3.5.33, which cannot join now: the cluster is at 3.6");
  }

  @Test
  void waitsForTheEndOfADowngrade() {
    bench.etcds.version = "3.7.4";
    bench.etcds.downgrades.add("3.6");

    assertWaits("3.6.17", "the cluster is being downgraded to 3.6");
  }

  @Test
  void unreachableMembersDoNotCount() {
    bench.etcds.answering = Set.of();

    assertDoesNotThrow(() -> require("3.6.17"));
  }

  private void require(String version) throws E2dException {
    JoiningVersion.require(bench.etcds, any -> version, reading.members());
  }
}
