package sh.crit.e2d.core.internal.operation.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/** Member 1 is the node's own, and leads. */
class CorruptionAlarmTest {
  private final OperationBench bench = new OperationBench();

  CorruptionAlarmTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.state = bench.state.withName("n1");
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    bench.etcds.leaderId = 1;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.problems = List.of("memberID:2 alarm:CORRUPT ");
  }

  private boolean disarms() {
    bench.operations().corruption().maintain();
    return bench.etcds.problems.isEmpty();
  }

  @Test
  void staysUntilTheMemberThatDiffersHasLeft() {
    bench.etcds.differing = Set.of(2L);
    CorruptionAlarm alarm = bench.operations().corruption();
    alarm.maintain();
    assertTrue(alarm.warning().orElseThrow().contains("n1 and n3 against n2"));
    assertFalse(bench.etcds.problems.isEmpty());

    bench.etcds.reading = Optional.of(cluster(voter(1), voter(3)));
    alarm.maintain();
    assertEquals(List.of(), bench.etcds.problems);
  }

  @Test
  void anUnreachableMemberIsWaitedForOnlyIfItsEtcdRuns() {
    bench.etcds.answering = Set.of(1L, 2L);
    bench.etcds.blocked = Set.of(3L);
    bench.reachable("n3", 3, Duration.ZERO, true, DataDescriptor.unknown(""));
    assertFalse(disarms());
    bench.sightings.clear();
    assertTrue(disarms());
  }

  @Test
  void aSingleMemberCannotAgreeWithItself() {
    bench.etcds.reading = Optional.of(cluster(voter(1)));
    assertFalse(disarms());
  }

  @Test
  void aFollowerLeavesItAlone() {
    bench.etcds.leaderId = 2;
    assertFalse(disarms());
  }

  @Test
  void aFenceStays() {
    bench.etcds.problems =
        List.of(
            "memberID:" + Long.toUnsignedString(EtcdStandby.FENCE_MARK ^ 1) + " alarm:CORRUPT ");
    assertFalse(disarms());
  }
}
