package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.ClusterReading;

/** A removal made by another member is persisted in the only voter's log. */
class LastVoterTest {
  private static final ClusterReading TWO = cluster(voter(1), voter(2));
  private static final ClusterReading ONE = cluster(voter(1));

  private final OperationBench bench = new OperationBench();
  private final LastVoter watch = new LastVoter(bench.parts(), Observations.CLIENT_URL);

  LastVoterTest() {
    bench.etcds.answering = Set.of(1L);
  }

  private void sees(ClusterReading... readings) {
    for (ClusterReading reading : readings) {
      watch.settleIfAlone(reading);
      bench.scheduler.run();
    }
  }

  @Test
  void writesOnceAfterEachChange() {
    sees(TWO, ONE, ONE);
    assertEquals(List.of(Observations.CLIENT_URL), bench.etcds.settled);

    sees(TWO, ONE);
    assertEquals(2, bench.etcds.settled.size());
  }

  @Test
  void retriesAfterAFailure() {
    bench.etcds.answering = Set.of();
    sees(ONE);
    bench.etcds.answering = Set.of(1L);
    sees(ONE, ONE);

    assertEquals(2, bench.etcds.settled.size());
  }

  @Test
  void nodesThatAreNotTheOnlyVoterDoNothing() {
    sees(cluster(voter(2)), TWO);

    assertEquals(List.of(), bench.etcds.settled);
  }
}
