package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.MachineInfo.Tenure;
import sh.crit.e2d.internal.node.NodeStatusView;

class AnnouncedEndsTest {
  private final SampleCluster cluster = new SampleCluster();
  private final TerminationNotices ends = new TerminationNotices();

  private boolean isHeldBack(int minute) {
    NodeStatusView status = cluster.state().status();
    return ends.explain(
        status,
        Headline.of(status),
        List.copyOf(cluster.peers.values()),
        Duration.ofMinutes(minute).toNanos());
  }

  @Test
  void aMembershipMayBeFreeForTenMinutesAfterANotice() {
    cluster.machine(3, true, "", Tenure.RELEASED);
    assertFalse(isHeldBack(0), "the end of an earlier alert is sent");
    cluster.members.remove(3);
    assertTrue(isHeldBack(5));
    assertTrue(isHeldBack(14));
    assertFalse(isHeldBack(15));
  }

  @Test
  void aLossWithoutARecentNoticeIsTold() {
    cluster.machine(4, false, "", Tenure.RELEASED);
    assertFalse(isHeldBack(0));
    cluster.machine(3, false, "", Tenure.STAYING);
    cluster.members.remove(3);
    assertFalse(isHeldBack(10));
  }

  @Test
  void onlyItsOwnNoticeExplainsAnUnreachableMember() {
    cluster.lose(3);
    cluster.machine(4, false, "", Tenure.RELEASED);
    assertFalse(isHeldBack(0));
    cluster.machine(3, false, "", Tenure.RELEASED);
    assertTrue(isHeldBack(1));
  }

  @Test
  void twoMissingVotersAreTold() {
    cluster.machine(3, false, "", Tenure.RELEASED);
    cluster.members.keySet().retainAll(List.of(2));
    assertFalse(isHeldBack(0));
  }
}
