package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.engine.observe.ObservationNotes;
import sh.crit.e2d.core.internal.engine.owner.RestartPermits;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.internal.cluster.RecoveryRecord;

/** A recovery is never forgotten, and all members learn of it. */
class RecoveriesTest {
  private static final RecoveryRecord RECORD = new RecoveryRecord(0xc1, 3, 95, List.of(2L, 3L));
  private static final Step RECOVER =
      new Step.Recover(new RecoveryBallot(1, "p", "n1", Observations.PEER_URL, 0xc1, 3, 95, ""));

  private final OperationBench bench = new OperationBench();

  /** The data of a member of the recovered cluster, which has only these members. */
  private static DataDescriptor after(long member, long... members) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT,
        0xc1,
        member,
        "n" + member,
        4,
        4,
        99,
        50,
        LongStream.of(members).mapToObj(RecoveriesTest::member).toList(),
        "");
  }

  private static Member member(long id) {
    return new Member(id, "n" + id, List.of("http://10.0.0." + id + ":2380"), List.of(), false);
  }

  @Test
  void recordsRecoveryBeforeEtcdStarts() {
    bench.onDisk = Observations.intact(false);

    StepRunner.Outcome outcome =
        new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
            .run(RECOVER, "n1", NodeState.NEW);

    assertNull(outcome.failure());
    assertEquals(List.of(RECORD), bench.state.recoveries());
    assertEquals(1, bench.launches.size());
    assertTrue(bench.backups.recoveryPrepared);
  }

  @Test
  void revisionsDoNotJumpIfAMajorityHasItsData() {
    bench.onDisk = Observations.intact(false);
    NodeInfo peer =
        member(bench.onDisk, position(3, 94), List.of()).peers().sightings().get(0).info();
    bench.sightings.add(new PeerSighting(peer, bench.parts().scheduler().nanos()));

    new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
        .run(RECOVER, "n1", NodeState.NEW);

    assertEquals(1, bench.launches.size());
    assertFalse(bench.backups.recoveryPrepared);
  }

  @Test
  void refusedRecoveryIsNotRecorded() {
    bench.onDisk = after(1, 1, 2, 3);

    StepRunner.Outcome outcome =
        new StepRunner(bench.parts(), new RestartPermits(bench.parts()))
            .run(RECOVER, "n1", NodeState.NEW);

    assertNotNull(outcome.failure());
    assertEquals(List.of(), bench.state.recoveries());
  }

  @Test
  void recoveryCountsOnlyIfTheOthersLeftTheMemberList() {
    assertTrue(RECORD.tookPlaceIn(after(1, 1)));
    assertTrue(RECORD.tookPlaceIn(after(1, 1, 4)));
    assertTrue(!RECORD.tookPlaceIn(after(1, 1, 3)));
    assertTrue(!RECORD.tookPlaceIn(Observations.intact(false)));
    assertTrue(!RECORD.tookPlaceIn(DataDescriptor.absent()));
  }

  @Test
  void detectsLaterEntriesOfTheAbandonedSide() {
    assertTrue(!RECORD.isBehind(position(3, 95)));
    assertTrue(
        !RECORD.isBehind(position(2, 99)), "nothing was committed in an older term any more");
    assertTrue(RECORD.isBehind(position(3, 96)));
    assertTrue(RECORD.isBehind(position(4, 90)));
    assertTrue(RECORD.isBehind(position(0, 96)), "a running etcd does not report the last term");
  }

  private static DataDescriptor position(long lastTerm, long index) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, 0xc1, 2, "n2", 9, lastTerm, index, 0, List.of(), "");
  }

  @Test
  void newMemberLearnsRecoveriesFromOthers() {
    Observation seen = member(after(1, 1, 4), after(4, 1, 4), List.of(RECORD));

    NodeState noted = ObservationNotes.of(NodeState.NEW.withHeldData(true), seen);

    assertEquals(List.of(RECORD), noted.recoveries());
    assertEquals(noted, ObservationNotes.of(noted, seen), "once");
  }

  @Test
  void remembersTheRecoveryThatGaveUpItsMember() {
    Observation seen = member(position(3, 95), after(4, 1, 4), List.of(RECORD));

    NodeState noted = ObservationNotes.of(NodeState.NEW, seen);

    assertEquals(List.of(RECORD), noted.recoveries());
    assertEquals(noted, ObservationNotes.of(noted, seen), "once");
  }

  @Test
  void forgetsThatItWasGivenUpWhenItsDataIsContinued() {
    NodeState givenUp =
        NodeState.NEW.withRecoveries(List.of(new RecoveryRecord(0xc1, 3, 99, List.of(1L))));
    bench.onDisk = Observations.intact(false);

    new StepRunner(bench.parts(), new RestartPermits(bench.parts())).run(RECOVER, "n1", givenUp);
    Observation listed = member(after(1, 1, 4), after(4, 1, 4), List.of());

    assertEquals(List.of(RECORD), bench.state.recoveries());
    assertEquals(List.of(), ObservationNotes.of(givenUp, listed).recoveries());
  }

  @Test
  void ignoresNodesThatAreNotMembers() {
    NodeState before = NodeState.NEW.withHeldData(true);

    assertEquals(
        before, ObservationNotes.of(before, member(after(1, 1, 4), after(9, 9), List.of(RECORD))));
  }

  @Test
  void forgetsRecoveriesOfAnotherCluster() {
    NodeState before =
        NodeState.NEW
            .withHeldData(true)
            .withRecoveries(List.of(new RecoveryRecord(0xc9, 1, 1, List.of(7L)), RECORD));

    NodeState noted =
        ObservationNotes.of(before, member(after(1, 1, 4), after(4, 1, 4), List.of()));

    assertEquals(List.of(RECORD), noted.recoveries());
  }

  /** A member of a cluster of two that hears the other one. */
  private static Observation member(
      DataDescriptor own, DataDescriptor other, List<RecoveryRecord> told) {
    Observation alone = Observations.of(own, true, Optional.empty());
    NodeInfo peer =
        new NodeInfo(
            other.memberName(),
            "i4",
            "http://10.0.0.4:2380",
            "http://10.0.0.4:2379",
            new HostPort("10.0.0.4", 7980),
            3,
            "token",
            NodeStatus.RUNNING,
            "",
            true,
            other,
            BootstrapRecord.NONE,
            Optional.empty(),
            told,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    ClusterReading cluster =
        new ClusterReading(0xc1, List.of(member(1), member(4)), 1, 4, 50, Observations.CLIENT_URL);
    return new Observation(
        alone.self(),
        alone.etcd(),
        alone.state(),
        new Observation.Peers(
            alone.peers().discovered(),
            List.of(new PeerSighting(peer, 9)),
            List.of(),
            SuccessorSigns.NONE,
            PlatformReport.NONE),
        new Fact.Known<>(cluster, "cluster", 9),
        alone.backup(),
        Optional.empty(),
        0);
  }
}
