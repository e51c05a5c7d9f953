package sh.crit.e2d.core.internal.operation.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.MachineInfo;

class MemberTurnoverTest {
  private final MemberTurnover turnover = new MemberTurnover();

  private static long minute(int number) {
    return Duration.ofMinutes(number).toNanos();
  }

  private static List<MachineInfo> machine(MachineInfo.Tenure tenure) {
    return List.of(new MachineInfo("i-2", "", tenure, List.of(), false));
  }

  @Test
  void eachReplacedMemberBeginsTheWaitAgain() {
    turnover.note(cluster(voter(1), voter(2), voter(3)), 0);
    turnover.note(cluster(voter(2), voter(1), voter(3)), minute(1));
    assertTrue(turnover.isCalm(List.of(), minute(1)), "only the leader has changed");

    turnover.note(cluster(voter(1), voter(4), voter(3)), minute(2));
    turnover.note(cluster(voter(1), voter(4), voter(5)), minute(7));
    assertFalse(turnover.isCalm(List.of(), minute(16)));
    assertTrue(turnover.isCalm(List.of(), minute(17)));
  }

  @Test
  void aMachineThatIsAboutToGoIsWaitedFor() {
    assertTrue(turnover.isCalm(machine(MachineInfo.Tenure.STAYING), 0));
    assertFalse(turnover.isCalm(machine(MachineInfo.Tenure.LEAVING), 0));
  }
}
