package sh.crit.e2d.core.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.operation.Operation.Kind;

/** A refused operation gives the true reason and a remedy. */
class RefusedOperationsTest {
  private final OperationBench bench = new OperationBench();

  RefusedOperationsTest() {
    bench.onDisk = Observations.intact(false);
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, Observations.intact(false));
  }

  private void runs(ClusterReading reading) {
    bench.etcds.reading = Optional.of(reading);
    bench.etcds.answering = Set.of(1L, 2L, 3L);
  }

  private String refusal(Kind kind, String subject) {
    Stance before = bench.state.stance();
    E2dException e = assertThrows(E2dException.class, () -> bench.operation(kind, subject));
    assertEquals(before, bench.state.stance(), "a refused order changes nothing");
    return e.getMessage();
  }

  private void assertRefused(Kind kind, String subject, String why) {
    String message = refusal(kind, subject);
    assertTrue(message.contains(why), message);
  }

  @Test
  void namesMissingMembersWithoutAQuorum() {
    for (Kind kind : List.of(Kind.REMOVE, Kind.LEAVE, Kind.MOVE_LEADER, Kind.DEFRAG)) {
      E2dException e = assertThrows(E2dException.class, () -> bench.operation(kind, ""));

      assertEquals(ErrorCode.NO_QUORUM, e.code());
      assertEquals(
          "refused: the cluster has no quorum (http://10.0.0.2:2379 has no leader); not reachable: n3; nothing was changed. Start the missing members, or correct the addresses by which nodes find each other; only if the majority is permanently lost, use e2d recover",
          e.getMessage());
    }
  }

  @Test
  void refusesToLeaveWithForeignOrCorruptData() {
    runs(cluster(voter(2), voter(1), voter(3)));
    bench.onDisk = DataDescriptor.corrupt("crc mismatch");
    assertRefused(Kind.LEAVE, "", "the data here is corrupt; use e2d remove n1 on another node");

    bench.onDisk =
        new DataDescriptor(DataDescriptor.State.INTACT, 0xc2, 1, "n1", 3, 3, 95, 40, List.of(), "");
    assertRefused(Kind.LEAVE, "", "not of the running one; use e2d remove n1 on another node");

    bench.onDisk = DataDescriptor.unknown("I/O error");
    assertRefused(Kind.LEAVE, "", "could not be read (I/O error)");
  }

  @Test
  void emptyNodeDoesNotRemoveAMemberThatRunsElsewhere() {
    runs(cluster(voter(2), voter(1), voter(3)));
    bench.onDisk = DataDescriptor.absent();
    bench.sightings.clear();
    bench.reachable("n1", 4, Duration.ofMinutes(3), true, held(1));
    assertRefused(Kind.LEAVE, "", "runs on another node: node n1 at 10.0.0.4:7980 has its data");

    bench.sightings.clear();
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, held(2));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    assertRefused(Kind.LEAVE, "", "runs on another node: the member answers");
  }

  private static DataDescriptor held(long member) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, 0xc1, member, "", 3, 3, 95, 40, List.of(), "");
  }

  @Test
  void emptyNodeRemovesTheDeadMemberAtItsAddress() throws Exception {
    runs(cluster(voter(2), voter(1), voter(3)));
    bench.onDisk = DataDescriptor.absent();
    bench.etcds.answering = Set.of(2L, 3L);
    bench.sightings.clear();
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, held(2));

    bench.operation(Kind.LEAVE, "");

    assertEquals(Stance.LEFT, bench.state.stance());
  }

  /** A plan must not count on a node that is leaving. */
  @Test
  void onlyOneNodeLeavesAtATime() throws Exception {
    runs(cluster(voter(2), voter(1), voter(3)));
    bench.sightings.clear();
    bench.reachable("n2", 2, Duration.ofSeconds(1), true, held(2));
    bench.reachable("n3", 3, Duration.ofSeconds(1), true, held(3), Optional.of(Stance.LEFT));

    String why = "node n3 is leaving; wait until it has left";
    assertRefused(Kind.LEAVE, "", why);
    assertRefused(Kind.REMOVE, "n2", why);

    bench.operation(Kind.REMOVE, "n3");
  }

  @Test
  void refusesToPauseANodeThatHasLeft() {
    bench.state = bench.state.withStance(Stance.LEFT);

    assertRefused(Kind.PAUSE, "", "this node has left its cluster; e2d resume lets it join again");
  }

  @Test
  void pauseSaysWhetherEtcdRuns() throws Exception {
    assertTrue(bench.operation(Kind.PAUSE, "").effects().get(0).contains("etcd is not running"));
    bench.running = true;
    assertTrue(bench.operation(Kind.PAUSE, "").effects().get(0).endsWith("etcd keeps running"));
  }

  @Test
  void refusesToRemoveTheLastVoter() {
    runs(cluster(voter(2)));

    assertRefused(Kind.REMOVE, "n2", "n2 is the last voter");
  }

  @Test
  void cancelsRetriedRemovalAfterAnotherChange() {
    runs(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.meanwhile = Optional.of(cluster(voter(1), voter(3)));

    assertRefused(Kind.REMOVE, "n3", "the members have changed since the plan was made");
    assertEquals(List.of(), bench.etcds.removed);
  }

  @Test
  void retriesPostponedRemoval() throws Exception {
    runs(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.meanwhile = bench.etcds.reading;

    bench.operation(Kind.REMOVE, "n3");

    assertEquals(List.of(3L), bench.etcds.removed);
  }

  @Test
  void refusesToDefragmentOnANodeWithoutMember() {
    runs(cluster(voter(2), voter(3)));

    assertRefused(Kind.DEFRAG, "", "this node is not a member");
  }

  @Test
  void refusalOfRecoveryExplainsWhatTheNodeDoes() {
    runs(cluster(voter(2), voter(1), voter(3)));
    assertRefused(Kind.RECOVER, "n1", "nothing is lost; this node is a member of it");

    bench.onDisk = DataDescriptor.absent();
    assertRefused(Kind.BOOTSTRAP, "", "this node joins it automatically");

    runs(cluster(voter(2), voter(3), voter(4)));
    assertRefused(Kind.BOOTSTRAP, "", "this node is a spare");

    bench.state = bench.state.withStance(Stance.LEFT);
    assertRefused(Kind.BOOTSTRAP, "", "use e2d resume to let this node participate again");
  }

  @Test
  void refusesRecoveryOfAnotherClustersData() {
    runs(cluster(voter(2), voter(3)));
    bench.onDisk =
        new DataDescriptor(DataDescriptor.State.INTACT, 0xc2, 1, "n1", 3, 3, 95, 40, List.of(), "");

    assertRefused(Kind.RECOVER, "n1", "the data here belongs to another cluster");
  }
}
