package sh.crit.e2d.launcher.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.waiting.WaitingState;

class StartMonitorTest {
  private final List<String> said = new ArrayList<>();
  private final StartMonitor watch = new StartMonitor(said::add, 0);

  @Test
  void endsAtOnceAndSilentlyWhenTheNodeServes() {
    assertFalse(watch.isOver(status("joining", 0, "a"), seconds(1)));
    assertTrue(watch.isOver(status("running", 5, ""), seconds(2)));
    assertEquals(List.of(), said);
  }

  @Test
  void reportsAwaitedConditionsOnceAndNotTooOften() {
    for (int second = 0; second <= 8; second++) {
      watch.isOver(
          status("starting", 0, second < 5 ? "reading" : "still reading"), seconds(second));
    }
    assertEquals(List.of("starting: reading", "starting: still reading"), said);
  }

  @Test
  void endsIfTheStatusWithoutEtcdStaysTheSame() {
    assertFalse(watch.isOver(status("starting", 0, "state.json is broken"), seconds(1)));
    assertFalse(watch.isOver(status("starting", 0, "state.json is broken"), seconds(10)));
    assertTrue(watch.isOver(status("starting", 0, "state.json is broken"), seconds(12)));
  }

  @Test
  void aStepThatFailsRepeatedlyIsReportedOnce() {
    boolean news = false;
    int second = 0;
    for (; second < 90 && !news; second++) {
      List<String> waitingFor = second % 3 == 0 ? List.of() : List.of("a name that resolves");
      news =
          watch.isOver(
              new Readiness("{}", "a", "founding", "all founders agree", 0, waitingFor, List.of()),
              seconds(second));
    }
    assertEquals(List.of("bootstrapping: waiting for a name that resolves"), said);
    assertTrue(news && second < 65, () -> "not within a minute");
  }

  @Test
  void aLateFirstAnswerIsNoFailure() {
    assertFalse(watch.isUnresponsiveTooLong("the appliance starts", seconds(85)));
    assertFalse(watch.isOver(status("starting", 5, "etcd is starting"), seconds(95)));
    assertFalse(watch.isUnresponsiveTooLong("the appliance starts", seconds(96)));
    assertTrue(watch.isOver(status("running", 5, ""), seconds(97)));
  }

  @Test
  void givesUpOnAnE2dThatStaysUnresponsive() {
    assertTrue(watch.isUnresponsiveTooLong("the appliance starts", seconds(91)));
  }

  @Test
  void givesEtcdItsTimeAfterTheStoreWasRead() {
    assertFalse(watch.isOver(waiting("the backup store: it is still being read"), seconds(1)));
    assertFalse(watch.isOver(waiting("the backup store: it is still being read"), seconds(200)));
    assertFalse(watch.isOver(status("learner", 7, "catching up"), seconds(201)));
    assertFalse(watch.isOver(status("learner", 7, "catching up"), seconds(290)));
    assertTrue(watch.isOver(status("learner", 7, "catching up"), seconds(291)));
  }

  @Test
  void waitsForAStoreUntilTheNodeSaysThatItHangs() {
    assertFalse(watch.isOver(waiting("the backup store: it is still being read"), seconds(2000)));
    assertFalse(watch.isOver(waiting("the backup store: it is still being read"), seconds(9000)));
    Readiness hangs = waiting("the backup store: it has not answered for 30 min");
    assertFalse(watch.isOver(hangs, seconds(9001)));
    assertTrue(watch.isOver(hangs, seconds(9017)));
  }

  @Test
  void asksASlowStartLessOften() {
    assertEquals(
        List.of(25L, 200L, 500L),
        Stream.of(1, 10, 1000).map(second -> watch.pause(seconds(second)).toMillis()).toList());
  }

  @Test
  void endsIfEtcdFailsAgainAndAgain() {
    boolean news = false;
    int second = 0;
    for (; second < 60 && !news; second++) {
      boolean runs = second % 2 == 0;
      Readiness status =
          runs
              ? status("starting", 100 + second, "etcd is starting")
              : new Readiness(
                  "{}",
                  "a",
                  "founding",
                  "",
                  0,
                  List.of("the next attempt after failure " + second),
                  List.of());
      news = watch.isOver(status, seconds(second));
    }
    assertTrue(second > 15 && second < 30, "after " + second + " s");
    assertTrue(said.stream().anyMatch(line -> line.contains("after failure")), said.toString());
  }

  @Test
  void waitsForAnEtcdThatStaysAlive() {
    for (int second = 0; second < 80; second++) {
      assertFalse(watch.isOver(status("learner", 7, "catching up"), seconds(second)));
    }
  }

  @Test
  void waitsForAnEtcdAsLongAsItLoads() {
    Readiness loading = status("degraded", 7, "etcd runs, but sees no quorum");
    for (int second = 0; second < 600; second += 2) {
      watch.progressed(seconds(second));
      assertFalse(watch.isOver(loading, seconds(second)));
    }
    assertEquals(List.of("starting: etcd is loading its data"), said);
    assertTrue(watch.isOver(loading, seconds(615)));
  }

  @Test
  void timeoutsDoNotEndAStartAsALostQuorumDoes() throws E2dException {
    Readiness late =
        ReadinessTest.coded("state: degraded, etcdPid: 7", "", WaitingState.UNANSWERED);
    for (int second = 1; second < 300; second++) {
      assertFalse(watch.isOver(late, seconds(second)));
    }
    assertTrue(watch.isOver(late, seconds(302)));
  }

  @Test
  void waitsForARestoreHoweverLongItTakes() {
    for (int second = 0; second < 1000; second++) {
      assertFalse(watch.isOver(status("restoring", 0, "backup b7 is restored"), seconds(second)));
    }
    assertEquals(List.of("restoring: backup b7 is restored"), said);
    assertTrue(watch.isOver(status("running", 5, ""), seconds(1001)));
  }

  @Test
  void waitsWhileAStoreIsBeingReadUntilTheNodeAsksForHelp() {
    String own = "the backup store: it is still being read";
    for (int second = 0; second < 1000; second++) {
      String line = second < 500 ? own : "n2 to finish reading its backup store";
      assertFalse(watch.isOver(waiting(line), seconds(second)));
    }
    Readiness hangs = waiting(own + " (to found an empty cluster anyway: e2d bootstrap --new)");
    assertFalse(watch.isOver(hangs, seconds(1000)));
    assertTrue(watch.isOver(hangs, seconds(1016)));
  }

  private static Readiness waiting(String line) {
    return new Readiness("{}", "a", "waiting", "", 0, List.of(line), List.of());
  }

  @Test
  void givesNodesThatFoundAClusterMoreTime() {
    assertFalse(watch.isOver(status("founding", 0, "n2 has agreed"), seconds(1)));
    assertFalse(watch.isOver(status("founding", 0, "n2 has agreed"), seconds(50)));
    assertTrue(watch.isOver(status("founding", 0, "n2 has agreed"), seconds(62)));
  }

  /** Java itself may need half a minute where all nodes of a cluster start on one machine. */
  @Test
  void countsNoFailuresOfEtcdBeforeItsFirstStart() {
    for (int second = 40; second < 70; second++) {
      Readiness status =
          new Readiness(
              "{}", "a", "founding", "", 0, List.of("n" + second % 3 + " to agree"), List.of());
      assertFalse(watch.isOver(status, seconds(second)));
    }
  }

  @Test
  void namesAnE2dThatDoesNotAnswer() {
    watch.isUnresponsiveTooLong("process 9 is starting", seconds(1));
    watch.isUnresponsiveTooLong("process 9 is starting", seconds(14));
    assertEquals(List.of(), said, "a busy machine");
    watch.isUnresponsiveTooLong("process 9 is starting", seconds(16));
    watch.isUnresponsiveTooLong("process 9 is starting", seconds(20));
    assertEquals(List.of("process 9 is starting"), said);
  }

  private static Readiness status(String state, long etcd, String reason) {
    JsonObject status = StatusJson.blank();
    status.addProperty("state", state);
    String json = status.toString();
    return new Readiness(json, "a", state, reason, etcd, List.of(), List.of());
  }

  private static long seconds(int count) {
    return Duration.ofSeconds(count).toNanos();
  }
}
