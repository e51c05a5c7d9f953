package sh.crit.e2d.core.internal.engine.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.learner;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;

class ClusterPollerTest {
  private static final String OWN = Observations.CLIENT_URL;
  private static final String OTHER = voter(2).clientUrls().get(0);

  private final OperationBench bench = new OperationBench();
  private final ClusterPoller poller = new ClusterPoller(bench.parts(), OWN, () -> {});

  /** Returns the first endpoint of each read. No time passes. */
  private List<String> poll(boolean running) {
    bench.etcds.askedFirst.clear();
    poller.poll(Duration.ofSeconds(1), running, Optional.empty(), bench.sightings);
    bench.scheduler.run();
    return bench.etcds.askedFirst;
  }

  private List<String> read(Member... members) {
    bench.etcds.reading = Optional.of(cluster(members));
    poller.refresh();
    return poll(true);
  }

  @Test
  void readsOnceAsSoonAsAMemberIsKnown() {
    assertEquals(List.of(), poll(false));

    bench.reachable("n2", 2, Duration.ZERO, true, DataDescriptor.absent());

    assertEquals(List.of(OTHER), poll(false));
    assertEquals(List.of(), poll(false));
  }

  /** A voter whose reading comes from another member would report that it is degraded. */
  @Test
  void skipsTheLocalLearnerUntilItIsPromoted() {
    read(voter(2), new Member(1, "", voter(1).peerUrls(), List.of(), true));

    assertEquals(List.of(OTHER), read(voter(2), learner(1)));
    assertEquals(List.of(OTHER, OWN), read(voter(2), voter(1)));
    assertEquals(List.of(OWN), read(voter(2), voter(1)));
  }

  @Test
  void asksTheLocalEtcdAgainIfTheOthersFail() {
    read(voter(2), learner(1));
    bench.etcds.reading = Optional.empty();
    poller.refresh();
    poll(true);

    assertTrue(poller.fact().value().isEmpty());
    assertEquals(List.of(OWN), read(voter(2), voter(1)));
  }

  @Test
  void aVoterAsksItsOwnEtcdWhileAnotherNodeJoins() {
    read(voter(2), voter(1), learner(3));

    assertEquals(List.of(OWN), read(voter(2), voter(1), learner(3)));
  }
}
