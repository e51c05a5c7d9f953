package sh.crit.e2d.core.internal.operation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.core.internal.BenchEtcds;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;

/**
 * What the operator is told before a cluster continues with one copy of the data, and when the
 * copies are compared.
 */
class RecoverOperationTest {
  private static final Duration LATELY = Duration.ofSeconds(1);
  private static final Duration LONG_AGO = Duration.ofMinutes(3);

  private final OperationBench bench = new OperationBench();

  RecoverOperationTest() {
    bench.onDisk = Observations.intact(false);
  }

  private static DataDescriptor data(long member, long lastTerm, long index) {
    return new DataDescriptor(
        DataDescriptor.State.INTACT, 0xc1, member, "", 4, lastTerm, index, 40, List.of(), "");
  }

  private void etcdRunsWithoutQuorum() {
    bench.running = true;
    bench.etcds.answering = Set.of(1L);
  }

  private String refusal() {
    E2dException e =
        assertThrows(E2dException.class, () -> bench.operation(Operation.Kind.RECOVER, "n1"));
    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertEquals(List.of(), bench.launches, "nothing was started");
    return e.getMessage();
  }

  @Test
  void planSaysThatARunningEtcdIsComparedLater() throws Exception {
    etcdRunsWithoutQuorum();
    bench.reachable("n2", 2, LATELY, false, data(2, 3, 90));

    String plan = String.join("\n", bench.plan(Operation.Kind.RECOVER, "n1"));

    assertTrue(plan.contains("up to the end of its log"), plan);
    assertTrue(plan.contains("then its log is compared with that of other nodes"), plan);
    assertTrue(!plan.contains("of term 0"), plan);
  }

  @Test
  void refusesLearnerDataAndNamesAnotherWay() {
    bench.onDisk = Observations.intact(true);

    String why = refusal();

    assertTrue(why.contains("is a learner"), why);
    assertTrue(why.contains("etcdutl snapshot restore"), why);
  }

  @Test
  void refusesWithoutIntactData() {
    bench.onDisk = DataDescriptor.absent();
    assertTrue(refusal().contains("no intact data"));
    bench.onDisk = DataDescriptor.corrupt("crc mismatch");
    assertTrue(refusal().contains("no intact data"));
  }

  @Test
  void planWarnsThatEtcdRefusedTheData() throws Exception {
    assertTrue(!bench.plan(Operation.Kind.RECOVER, "n1").toString().contains("etcd refused"));
    bench.lastExit = Optional.of(Observations.ended(EtcdExit.Reason.CORRUPT, "crc mismatch"));

    String plan = String.join("\n", bench.plan(Operation.Kind.RECOVER, "n1"));

    assertTrue(plan.contains("etcd refused this data when it last ran"), plan);
    assertTrue(plan.contains("crc mismatch"), plan);
  }

  @Test
  void pausedNodeWithRunningEtcdMustResumeFirst() {
    etcdRunsWithoutQuorum();
    bench.state = bench.state.withStance(Stance.PAUSED);

    E2dException e =
        assertThrows(E2dException.class, () -> bench.plan(Operation.Kind.RECOVER, "n1"));

    assertTrue(e.getMessage().contains("use e2d resume first"), e.getMessage());
    assertTrue(bench.running, "nothing was stopped");
  }

  @Test
  void comparesTheLogAfterEtcdStopped() throws Exception {
    etcdRunsWithoutQuorum();
    bench.reachable("n2", 2, LATELY, false, data(2, 3, 94));

    List<String> done = bench.operation(Operation.Kind.RECOVER, "n1").effects();

    assertEquals(EtcdLaunch.Mode.RECOVER, bench.launches.get(0).mode());
    assertTrue(done.get(0).contains("e2d status shows when it serves"), done.get(0));
  }

  @Test
  void findsFresherDataElsewhereAfterEtcdStopped() {
    etcdRunsWithoutQuorum();
    bench.reachable("n2", 2, LATELY, false, data(2, 3, 96));

    assertEquals(
        "n2 holds more recent data (entry 96 of term 3); run the command there", refusal());
    assertTrue(!bench.running, "etcd was stopped for the comparison");
  }

  @Test
  void laterTermBeatsLongerLog() {
    bench.reachable("n2", 2, LATELY, false, data(2, 4, 7));

    assertTrue(refusal().contains("entry 7 of term 4"));
  }

  @Test
  void lowerMemberIdWinsBetweenEqualCopies() throws Exception {
    bench.reachable("n0", 2, LATELY, false, data(0, 3, 95));
    assertTrue(refusal().contains("n0 holds the same data"));

    bench.sightings.clear();
    bench.reachable("n2", 2, LATELY, false, data(2, 3, 95));
    bench.operation(Operation.Kind.RECOVER, "n1");
    assertEquals(1, bench.launches.size());
  }

  @Test
  void refusesIfAnotherNodeHasACopyOfTheMember() {
    bench.reachable("n4", 4, LATELY, false, data(1, 3, 90));

    assertTrue(refusal().contains("n4 at http://10.0.0.4:2380 holds data of the same member"));
  }

  @Test
  void refusesACopyBesideTheRunningOriginal() {
    Member listed =
        new Member(
            1, "n1", List.of("http://10.0.0.4:2380"), List.of("http://10.0.0.4:2379"), false);
    bench.onDisk =
        new DataDescriptor(
            DataDescriptor.State.INTACT, 0xc1, 1, "n1", 3, 3, 28, 20, List.of(listed), "");
    bench.reachable("n1", 4, LATELY, true, data(1, 0, 69));

    assertTrue(refusal().contains("etcd runs on n1"));
  }

  @Test
  void refusesBesideARunningEtcdOrUnknownData() {
    bench.reachable("n2", 2, LATELY, true, data(2, 0, 3));
    assertTrue(refusal().contains("etcd runs on n2"));

    bench.sightings.clear();
    bench.reachable("n3", 3, LATELY, false, DataDescriptor.unknown("being read"));
    assertTrue(refusal().contains("the data of n3 is not known at the moment"));
  }

  @Test
  void refusesBesideANodeOlderThanThePreviousRelease() {
    bench.seenOwner = Optional.empty();
    bench.reachable("n2", 2, LATELY, false, data(2, 3, 90));

    assertTrue(refusal().contains("n2 at 10.0.0.2:7980 runs an e2d older than 1.1.0"));
  }

  @Test
  void ignoresEarlierInstancesOfThisNode() throws Exception {
    bench.reachable("n1", 1, LATELY, true, data(1, 0, 99));

    bench.operation(Operation.Kind.RECOVER, "n1");

    assertEquals(1, bench.launches.size());
  }

  @Test
  void planLeavesOutAMemberThatWasRemovedLongAgo() throws Exception {
    bench.reachable("n9", 9, LONG_AGO, true, data(9, 0, 17));

    assertTrue(bench.plan(Operation.Kind.RECOVER, "n1").get(0).startsWith("cluster "));
  }

  @Test
  void planStartsWithUnreachableCopies() throws Exception {
    bench.reachable("n3", 3, LONG_AGO, true, data(3, 0, 99));
    bench.reachable("n2", 2, LONG_AGO, false, data(2, 3, 90));

    List<String> plan = bench.plan(Operation.Kind.RECOVER, "n1");

    assertEquals(
        "n3, unreachable now, last reported data (entry 99 of term 4) that may be more recent; writes that only it has are lost",
        plan.get(0));
    assertTrue(plan.get(1).startsWith("n2, unreachable now"), plan.get(1));
    assertTrue(
        plan.contains(
            "member n2 is abandoned; never start it again with its data: move its member directory away first"),
        plan.toString());
  }

  @Test
  void refusesWhileTheClusterHasAQuorum() {
    bench.etcds.reading = Optional.of(BenchEtcds.cluster(BenchEtcds.voter(2)));
    bench.reachable("n2", 2, LATELY, true, data(2, 0, 3));

    assertTrue(refusal().contains("the cluster has a quorum, so nothing is lost"));
  }

  @Test
  void refusesIfAQuorumAnswersAtTheConfirmation() {
    bench.backupUrl = "s3://bucket/etcd";
    Iterator<Verdict> answers =
        List.of(Verdict.ASKING, Verdict.FREE, Verdict.ASKING, Verdict.TAKEN).iterator();
    bench.probes = participant -> Ownership.of(answers.next(), "cluster c1");

    String why = refusal();

    assertTrue(why.contains("a member has answered") && !why.contains("--without-backup"), why);
  }

  @Test
  void planSaysThatNobodyCanBeAsked() throws Exception {
    bench.backupUrl = "s3://bucket/etcd";
    bench.probes =
        participant -> {
          throw new E2dException(ErrorCode.UNREACHABLE, "test", "store", "no route");
        };

    String plan = String.join("\n", bench.plan(Operation.Kind.RECOVER, "n1"));

    assertTrue(plan.contains("cannot be asked through a backup store (no route)"), plan);
  }
}
