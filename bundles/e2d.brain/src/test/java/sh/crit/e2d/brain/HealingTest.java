package sh.crit.e2d.brain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.Measurements;

class HealingTest {
  private static final String TAKE = "take over leadership from n2";
  private static final Measurements.Disk SLOW = new Measurements.Disk(800, 0, "");
  private static final Measurements.Disk STALLED = new Measurements.Disk(2, 9000, "");
  private static final Measurements.Progress HUNG =
      new Measurements.Progress(9, 30_000, 30_000, true, false, 0, 0, 0);
  private static final Measurements.Comparison N1_DIFFERS =
      new Measurements.Comparison(UnhealthyCluster.ID, 9, List.of(List.of(1L), List.of(2L, 3L)));

  private final UnhealthyCluster cluster = new UnhealthyCluster();

  @Test
  void aSlowLeaderIsRelievedAfterFiveSecondsEvenWithoutAReading() {
    cluster.n2.disk = SLOW;
    cluster.quorum = false;
    assertOnlyHealthProblem("the disk of n2 is slow: a sync takes 800 ms, against 2 ms on n1");
    assertNoStepFor(5);
    assertStepWithin(1, TAKE);
    assertEquals(cluster.healthProblems().get(0), cluster.last.reason());
  }

  @Test
  void timeInWhichTheNodeWasSuspendedDoesNotCount() {
    cluster.n2.disk = SLOW;
    assertNoStepFor(1);
    cluster.suspend(60);
    assertNoStepFor(5);
  }

  @Test
  void aLeaderWithoutItsE2dIsRelievedUnlessThatOnlyRestarts() {
    cluster.present.remove(cluster.n2);
    assertNoStepFor(24);
    cluster.present.add(cluster.n2);
    assertNoStepFor(1);
    cluster.present.remove(cluster.n2);
    assertNoStepFor(24);
    cluster.suspend(60);
    assertNoStepFor(24);
    assertStepWithin(3, TAKE);
  }

  @Test
  void aNodeThatReachesNoOtherE2dLeavesTheLeaderAlone() {
    cluster.present.clear();
    assertNoStepFor(200);
  }

  @Test
  void aLeaderStaysWhileAnotherNodeReachesItsE2d() {
    cluster.present.remove(cluster.n2);
    cluster.n1.link(cluster.n2, 1, 0, Measurements.Port.GOSSIP);
    cluster.n3.link(cluster.n2, 1, 0);
    assertNoStepFor(200);
    cluster.n3.links.clear();
    cluster.n3.link(cluster.n2, 1, 0, Measurements.Port.GOSSIP);
    assertStepWithin(1, TAKE);
  }

  @Test
  void theLeaderStaysWhenAllAreSlow() {
    cluster.n2.disk = SLOW;
    cluster.n1.disk = new Measurements.Disk(120, 0, "");
    cluster.n3.disk = SLOW;
    assertOnlyHealthProblem("the disks of all members are slow");
    assertNoStepFor(600);
  }

  @Test
  void anUnknownFigureIsNeitherUnhealthyNorBetter() {
    cluster.n1.disk = Measurements.Disk.NONE;
    cluster.n1.progress = Measurements.Progress.NONE;
    cluster.n1.cpu = Measurements.Cpu.NONE;
    assertEquals(List.of(), cluster.healthProblems());
    cluster.n2.disk = SLOW;
    assertNoStepFor(60);
  }

  @Test
  void theLeaderStaysWhileTheOthersAreNoQuorum() {
    cluster.n2.disk = SLOW;
    cluster.present.remove(cluster.n3);
    assertNoStepFor(60);
  }

  @Test
  void anEtcdThatHasNeverAnsweredIsNoPartOfAQuorum() {
    cluster.n2.disk = SLOW;
    long unknown = Measurements.UNKNOWN;
    cluster.n3.progress =
        new Measurements.Progress(9, unknown, unknown, false, false, unknown, unknown, 0);
    assertNoStepFor(60);
  }

  @Test
  void aFollowersProbationLastsAsLongAsItWasUnhealthyButAMinuteAtMost() {
    for (int seconds : List.of(10, 300)) {
      cluster.n1.disk = SLOW;
      cluster.n2.disk = UnhealthyCluster.FAST;
      assertNoStepFor(seconds);
      cluster.n1.disk = UnhealthyCluster.FAST;
      cluster.n2.disk = SLOW;
      assertNoStepFor(Math.min(seconds, 60) - 2);
      assertStepWithin(3, "take over leadership");
    }
  }

  @Test
  void eachUnhealthyTermMakesTheProbationLonger() {
    for (int seconds : List.of(120, 480)) {
      cluster.elect(cluster.n1);
      cluster.n1.disk = SLOW;
      cluster.n2.disk = UnhealthyCluster.FAST;
      assertNoStepFor(10);
      cluster.elect(cluster.n2);
      cluster.n1.disk = UnhealthyCluster.FAST;
      cluster.n2.disk = SLOW;
      assertNoStepFor(seconds - 1);
      assertStepWithin(1, TAKE);
    }
  }

  @Test
  void pauseAndManualHealingOnlyWarn() {
    cluster.n2.disk = SLOW;
    cluster.n2.stance = Stance.PAUSED;
    assertNoStepFor(60);
    cluster.n2.stance = Stance.ACTIVE;
    cluster.spec = cluster.spec.withHealing(false);
    assertNoStepFor(60);
    assertTrue(
        cluster.last.waitingFor().get(0).contains("does not " + TAKE + "; do that yourself"));
    cluster.spec = cluster.spec.withHealing(true);
    assertStepWithin(1, TAKE);
  }

  @Test
  void aLeaderLacksCpuTimeOnlyBesideABetterVoter() {
    cluster.n2.cpu = new Measurements.Cpu(80, 9, false);
    cluster.n1.cpu = new Measurements.Cpu(30, 5, false);
    cluster.n3.cpu = cluster.n1.cpu;
    assertNoStepFor(60);
    cluster.n1.cpu = new Measurements.Cpu(0, 1, false);
    assertOnlyHealthProblem("n2 is short of CPU");
    assertStepWithin(6, TAKE);
  }

  @Test
  void aClosedPortIsBlamedOnItsOwner() {
    cluster.n1.link(cluster.n3, 1, 0, Measurements.Port.PEER);
    cluster.n2.link(cluster.n3, 1, 0, Measurements.Port.PEER);
    assertOnlyHealthProblem(
        "the peer port of n3 (http://n3:2380) cannot be reached from n1 and n2");
    assertNoStepFor(60);
  }

  @Test
  void aLeaderThatReachesNobodyIsBlamedItself() {
    cluster.n2.link(cluster.n1, 1, 0, Measurements.Port.PEER);
    cluster.n2.link(cluster.n3, 1, 0, Measurements.Port.PEER);
    cluster.n1.link(cluster.n3, 1, 0);
    assertOnlyHealthProblem("n2 cannot reach the peer ports of n1 and n3");
    assertNoStepFor(15);
    assertStepWithin(1, TAKE);
  }

  @Test
  void aDistantLeaderIsRelieved() {
    cluster.n2.link(cluster.n1, 300, 0);
    cluster.n2.link(cluster.n3, 300, 0);
    cluster.n1.link(cluster.n2, 300, 0);
    cluster.n1.link(cluster.n3, 1, 0);
    assertOnlyHealthProblem("the network of n2 is slow");
    assertStepWithin(16, TAKE);
  }

  @Test
  void aWrongClockIsOnlyAWarning() {
    cluster.n2.link(cluster.n1, 1, -5000);
    cluster.n2.link(cluster.n3, 1, -5000);
    cluster.n1.link(cluster.n2, 1, 5000);
    assertOnlyHealthProblem("the clock of n2 is 5 s ahead");
    assertNoStepFor(60);
  }

  @Test
  void aHungEtcdIsRestartedAfterHalfAMinute() {
    cluster.n1.progress = new Measurements.Progress(9, 29_000, 29_000, true, false, 0, 0, 0);
    assertOnlyHealthProblem("etcd on n1 hangs");
    assertNoStepFor(1);
    cluster.n1.progress = HUNG;
    assertStepWithin(1, "save a stack dump");
  }

  @Test
  void anEtcdThatWorksOrWaitsIsLeftAlone() {
    cluster.n1.progress = new Measurements.Progress(9, 900_000, 0, false, false, 0, 0, 0);
    assertNoStepFor(5);
    cluster.quorum = false;
    cluster.n1.progress = new Measurements.Progress(9, 900_000, 900_000, false, true, 0, 0, 0);
    assertNoStepFor(5);
    cluster.n1.progress = HUNG;
    cluster.n1.disk = STALLED;
    assertNoStepFor(5);
  }

  @Test
  void theFiguresOfAPreviousProcessRestartNothing() {
    cluster.n1.progress = new Measurements.Progress(8, 90_000, 90_000, true, false, 0, 0, 0);
    assertNoStepFor(5);
  }

  @Test
  void nothingIsRestartedWhenAllHang() {
    cluster.quorum = false;
    cluster.n1.progress = HUNG;
    cluster.n2.progress = HUNG;
    cluster.n3.progress = HUNG;
    assertNoStepFor(60);
    cluster.n3.progress = UnhealthyCluster.SERVING;
    assertStepWithin(1, "save a stack dump");
  }

  @Test
  void aStalledDiskDoesNotHideThatAllHang() {
    cluster.quorum = false;
    cluster.n1.progress = HUNG;
    cluster.n2.progress = HUNG;
    cluster.n3.progress = HUNG;
    cluster.n3.disk = STALLED;
    assertNoStepFor(60);
    cluster.n3.progress = UnhealthyCluster.SERVING;
    assertStepWithin(1, "save a stack dump");
  }

  @Test
  void anEtcdThatIsNotMeasuredYetIsNoPartOfAQuorum() {
    cluster.n1.comparison = N1_DIFFERS;
    cluster.n3.progress = Measurements.Progress.NONE;
    assertNoStepFor(5);
    cluster.n3.progress = UnhealthyCluster.SERVING;
    assertStepWithin(1, "leave cluster");
  }

  @Test
  void aMajorityThatHasSplitSinceDoesNotVouchForTheLeader() {
    List<List<Long>> split = List.of(List.of(2L), List.of(3L));
    cluster.n1.comparison = N1_DIFFERS;
    cluster.n2.comparison = new Measurements.Comparison(UnhealthyCluster.ID, 10, split);
    assertNoStepFor(5);
    cluster.n2.comparison = new Measurements.Comparison(UnhealthyCluster.ID, 8, split);
    assertNoStepFor(5);
    cluster.n2.comparison = N1_DIFFERS;
    assertStepWithin(1, "leave cluster");
  }

  @Test
  void anEarlierMajorityDoesNotOverruleTheLeadersOwnDoubt() {
    cluster.n1.comparison = N1_DIFFERS;
    cluster.n2.comparison =
        new Measurements.Comparison(UnhealthyCluster.ID, 10, List.of(List.of(1L), List.of(2L)));
    assertNoStepFor(5);
  }

  @Test
  void aLearnerThatWaitsForAPlaceDoesNotKeepADifferingVoter() {
    cluster.hasLearner = true;
    cluster.n1.comparison = N1_DIFFERS;
    assertStepWithin(1, "leave cluster");
  }

  @Test
  void aCrashLoopNamesLimitAndDatabase() {
    cluster.n3.crashes = new Measurements.Crashes(3, true, "");
    cluster.n3.ram = new Measurements.Ram(400 << 20, 99, 360 << 20);
    assertOnlyHealthProblem(
        "lack of memory (the limit is 400.0 MiB, and the database has 360.0 MiB)");
  }

  @Test
  void aUselessMemberIsReplacedAfterTheTimeout() {
    cluster.elect(cluster.n1);
    cluster.n3.disk = STALLED;
    cluster.present.add(cluster.spare);
    assertNoStepFor(301);
    assertStepWithin(1, "(n3) so that a spare");
  }

  @Test
  void aUselessMemberStaysWithoutAHealthySpare() {
    cluster.elect(cluster.n1);
    cluster.n3.disk = STALLED;
    assertNoStepFor(400);
    cluster.present.add(cluster.spare);
    cluster.spare.disk = STALLED;
    assertNoStepFor(5);
  }

  @Test
  void aMemberThatMayReceiveASnapshotGetsAsLongAsALearner() {
    cluster.elect(cluster.n1);
    cluster.present.add(cluster.spare);
    cluster.n3.progress = new Measurements.Progress(9, 0, 0, true, true, 20_000, 1595, 0);
    assertOnlyHealthProblem("n3 is 20 s behind the other members and lacks 1595 revisions");
    assertNoStepFor(1801);
    assertStepWithin(1, "(n3) so that a spare");
  }

  @Test
  void aDifferingLeaderHandsOverAndLeaves() {
    cluster.elect(cluster.n1);
    cluster.n1.comparison = N1_DIFFERS;
    assertStepWithin(1, "move leadership to n2");
    cluster.elect(cluster.n2);
    cluster.n3.disk = STALLED;
    assertNoStepFor(5);
    cluster.n3.disk = UnhealthyCluster.FAST;
    assertStepWithin(1, "leave cluster");
  }

  @Test
  void anotherNodesComparisonRemovesNobody() {
    cluster.n2.comparison = N1_DIFFERS;
    assertOnlyHealthProblem("the data of n1 differs from that of n2 and n3");
    assertNoStepFor(60);
  }

  @Test
  void nothingChangesWithoutAMajorityForOneVersion() {
    cluster.n1.comparison =
        new Measurements.Comparison(UnhealthyCluster.ID, 9, List.of(List.of(1L), List.of(2L, 55L)));
    assertOnlyHealthProblem("no version has a majority: n1 against n2");
    assertNoStepFor(60);
  }

  private void assertNoStepFor(int seconds) {
    assertEquals("", cluster.stepWithin(seconds));
  }

  private void assertStepWithin(int seconds, String words) {
    assertTrue(cluster.stepWithin(seconds).contains(words), () -> cluster.last.toString());
  }

  private void assertOnlyHealthProblem(String words) {
    List<String> found = cluster.healthProblems();
    assertTrue(found.size() == 1 && found.get(0).contains(words), found::toString);
  }
}
