package sh.crit.e2d.brain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeStatus;

/** An etcd whose database is stalled, while Raft goes on voting. */
class DeadlockTest {
  private static final String RESTART = "save a stack dump of the hung etcd and restart it";

  private final UnhealthyCluster cluster = new UnhealthyCluster();

  private static Measurements.Progress stuck(long unreachableSeconds, long idleSeconds) {
    return new Measurements.Progress(
        9, unreachableSeconds * 1000, idleSeconds * 1000, true, true, -1, -1, 0);
  }

  private Step.GiveUpLeadership givingUp() {
    assertEquals("step down as leader", cluster.stepWithin(1));
    return (Step.GiveUpLeadership) cluster.last.step().orElseThrow();
  }

  @Test
  void aLeaderGivesUpAfterFourSecondsEvenIfItWorks() {
    cluster.elect(cluster.n1);
    cluster.n1.progress = stuck(3, 3);
    assertEquals("", cluster.stepWithin(5));
    cluster.n1.progress = stuck(4, 0);
    assertEquals(Duration.ofSeconds(3), givingUp().suspension());
  }

  @Test
  void aHangIsHealedAtTheLimitOfFilesToo() {
    cluster.n1.progress = new Measurements.Progress(9, 30_000, 30_000, true, true, -1, -1, 1024);
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void aLeaderThatIsFarBehindGivesUp() {
    cluster.elect(cluster.n1);
    cluster.n1.progress = new Measurements.Progress(9, 0, 0, true, true, 10_000, 500, 0);
    assertEquals(2, givingUp().successors().size());
  }

  @Test
  void aLeaderThatTheQuorumNeedsIsAskedButNotSuspended() {
    cluster.elect(cluster.n1);
    cluster.present.remove(cluster.n3);
    cluster.n1.progress = stuck(4, 2);
    assertEquals(Duration.ZERO, givingUp().suspension());
  }

  @Test
  void aLeaderStaysIfAllAreStuckAlike() {
    cluster.elect(cluster.n1);
    List.of(cluster.n1, cluster.n2, cluster.n3).forEach(n -> n.progress = stuck(60, 0));
    assertEquals("", cluster.stepWithin(60));
  }

  @Test
  void aHungLeaderThatCouldNotHandOverIsRestartedEarly() {
    cluster.elect(cluster.n1);
    cluster.present.remove(cluster.n3);
    cluster.n1.progress = stuck(12, 10);
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void aSuccessorRelievesAHungLeaderWhoseNodeDoesNothing() {
    cluster.n2.progress = stuck(12, 10);
    assertEquals("take over leadership from n2", cluster.stepWithin(7));
  }

  @Test
  void aFollowerIsNotRestartedWhileTheQuorumNeedsItsVote() {
    cluster.present.remove(cluster.n3);
    cluster.n1.progress = stuck(900, 900);
    assertEquals("", cluster.stepWithin(600));
    assertTrue(cluster.last.waitingFor().toString().contains("the quorum needs the vote"));
    cluster.present.add(cluster.n3);
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void itIsRestartedOnceNobodyIsServed() {
    cluster.present.remove(cluster.n3);
    cluster.n1.progress = stuck(60, 60);
    assertEquals("", cluster.stepWithin(5));
    cluster.quorum = false;
    assertEquals("", cluster.stepWithin(30), "the other node still sees a quorum");
    cluster.n2.status = NodeStatus.DEGRADED;
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void itIsRestartedIfItHoldsUpASpareForLong() {
    cluster.present.remove(cluster.n3);
    cluster.present.add(cluster.spare);
    cluster.n1.progress = stuck(300, 300);
    assertEquals("", cluster.stepWithin(5));
    cluster.n1.progress = stuck(301, 301);
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void theFirstOfTwoReliesOnTheVoteOfTheSecond() {
    cluster.n1.progress = stuck(30, 30);
    cluster.n3.progress = stuck(30, 30);
    assertEquals(RESTART, cluster.stepWithin(1));
  }

  @Test
  void theSecondOfTwoWaitsWhileTheFirstLoads() {
    cluster.n1.progress = stuck(200, 200);
    cluster.n3.progress = new Measurements.Progress(9, 100_000, 0, false, false, -1, -1, 0);
    assertEquals("", cluster.stepWithin(60));
  }

  @Test
  void aDeadMemberIsNotRemovedWhileTheQuorumRestsOnAHungOne() {
    cluster.elect(cluster.n1);
    cluster.present.remove(cluster.n3);
    cluster.n2.progress = stuck(60, 60);
    assertEquals("", cluster.stepWithin(400));
    cluster.n2.progress = UnhealthyCluster.SERVING;
    assertTrue(cluster.stepWithin(1).startsWith("remove member"));
  }

  @Test
  void theLimitOfOpenFilesIsNamed() {
    cluster.n1.progress = new Measurements.Progress(9, -1, -1, true, false, -1, -1, 1024);
    assertEquals(
        List.of("etcd on n1 is at its limit of 1024 open files, so new clients cannot connect"),
        cluster.healthProblems());
    assertEquals("", cluster.stepWithin(120));
  }
}
