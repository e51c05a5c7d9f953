package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.MemberView.Status;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealingCause;

/** What n1 says about three members whose nodes it does not hear. */
class UnhealthyMembersTest {
  private final OperationBench bench = new OperationBench();
  private final ClusterManagerService service;

  UnhealthyMembersTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.etcds.reading = Optional.of(cluster(voter(1), voter(2), voter(3)));
    bench.etcds.answering = Set.of(1L, 2L, 3L);
    service = bench.service();
  }

  private Status thirdAfter(int seconds, long leader, long third) {
    bench.scheduler.pass(Duration.ofSeconds(seconds));
    bench.etcds.revisions.putAll(Map.of(1L, leader, 2L, leader, 3L, third));
    return service.nodeStatus().members().get(2).status();
  }

  private static HealthProblem healthProblem(String member, Cause cause) {
    return new HealthProblem(member, cause, "its summary", "its remedy");
  }

  @Test
  void aMemberThatStaysBehindIsUnhealthyAndStillCountsForTheQuorum() throws E2dException {
    assertEquals(Status.HEALTHY, thirdAfter(0, 1599, 4));
    assertEquals(Status.HEALTHY, thirdAfter(9, 1599, 4));
    assertEquals(Status.SICK, thirdAfter(1, 1599, 4));
    assertEquals(
        "n3 is more than 10 s behind the others, and lacks 1595 revisions",
        service.members().get(2).ailment());
    assertFalse(service.nodeStatus().warnings().toString().contains("not answering"));
    assertEquals("", service.healthChecks().sickness());
    assertEquals(Status.HEALTHY, thirdAfter(1, 1599, 1599));
    assertEquals(List.of(), service.healthProblems());
  }

  @Test
  void theFirstQuestionIsJudgedByWhatTheMonitorHasSeen() {
    assertEquals(List.of(), service.healthProblems());
    assertEquals(Status.SICK, thirdAfter(10, 40, 4));
  }

  @Test
  void aMemberThatAlwaysTrailsByAMomentIsHealthy() {
    for (int i = 1; i < 20; i++) {
      assertEquals(Status.HEALTHY, thirdAfter(5, i * 100_000L, i * 100_000L - 20_000));
    }
  }

  @Test
  void revisionsFromBeforeARecoveryDoNotCount() {
    assertEquals(Status.HEALTHY, thirdAfter(0, 900, 900));
    assertEquals(Status.HEALTHY, thirdAfter(60, 500, 499));
  }

  @Test
  void onlyAnImpairingHealthProblemMakesUnhealthyAndAnUnhealthyMemberMayBeUnreachable()
      throws E2dException {
    bench.etcds.answering = Set.of(1L, 2L);
    List<MemberView> members =
        MemberReport.withHealthProblems(
            service.members(),
            List.of(
                healthProblem("n3", Cause.HUNG),
                healthProblem("n2", Cause.SLOW_DISK),
                healthProblem("n1", Cause.CLOCK_SKEW)));
    assertEquals(
        List.of(Status.HEALTHY, Status.SICK, Status.SICK),
        members.stream().map(MemberView::status).toList());
    assertEquals(List.of(true, true, false), members.stream().map(MemberView::answers).toList());
    assertFalse(MemberReport.isMajorityUnreachable(members));
  }

  private List<Cause> failing(String member) {
    return Stream.of(Cause.values())
        .filter(cause ->
            !HealthReport.healthProblems(
                    service.localStatus().withHealthProblems(List.of(healthProblem(member, cause))))
                .passed())
        .toList();
  }

  @Test
  void noCheckFailsForSlownessAWarningOrAnotherMember() {
    assertEquals(
        List.of(
            Cause.DATA_DIFFERS, Cause.CRASH_LOOP, Cause.DISK_FAILS, Cause.DISK_STALLED, Cause.HUNG),
        failing("n1"));
    assertEquals(List.of(), failing("n2"));
    assertEquals(List.of(), failing(""));
  }

  private static ExplanationView done(Situation situation) {
    return new ExplanationView(
        1,
        Instant.EPOCH.toString(),
        situation.number(),
        "a step",
        "",
        List.of(),
        "done",
        List.of());
  }

  @Test
  void healingsHaveTheNumbersOfTheirSituations() {
    for (HealingCause each : HealingCause.values()) {
      assertEquals(Optional.of(each), HealingCause.of(done(Situation.valueOf(each.name()))));
    }
  }

  @Test
  void aHealedDifferenceRemainsAWarningForADay() {
    List<ExplanationView> past = List.of(done(Situation.NONE), done(Situation.DATA_DIFFERS));
    Instant end = Instant.EPOCH.plus(Duration.ofDays(1));
    assertTrue(StatusReport.healedData(past, end.minusSeconds(1)).isPresent());
    assertEquals(Optional.empty(), StatusReport.healedData(past, end));
  }

  @Test
  void onPlainGossipAPeerAloneCannotCallThisMembersDataWrong() {
    bench.seenMeasurements =
        new Measurements(
            Measurements.Timers.DEFAULT,
            Measurements.Disk.NONE,
            Measurements.Cpu.NONE,
            Measurements.Ram.NONE,
            Measurements.Progress.NONE,
            Measurements.Crashes.NONE,
            List.of(),
            new Measurements.Comparison(0xc1, 40, List.of(List.of(1L), List.of(2L, 3L))));
    bench.reachable("n2", 2, Duration.ZERO, true, DataDescriptor.unknown(""));
    assertEquals(
        Optional.of(Cause.DATA_DIFFERS),
        bench.service().localStatus().ownHealthProblem().map(HealthProblem::cause));
    bench.securedGossip = false;
    assertEquals(Optional.empty(), bench.service().localStatus().ownHealthProblem());
  }
}
