package sh.crit.e2d.discovery.aws.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;
import sh.crit.e2d.testkit.cloud.FakeAws;

class LifecycleHooksTest extends InGroup {
  private boolean tell(Readiness readiness) throws E2dException {
    return group.lifecycle(QUERY, self.id, readiness);
  }

  @ParameterizedTest
  @CsvSource({
    "Pending, IN_SERVICE, true, ''",
    "Pending:Wait, BUSY, true, e2d-in heartbeat",
    "Pending:Wait, IN_SERVICE, false, e2d-in CONTINUE",
    "Pending:Wait, DISPENSABLE, true, e2d-in CONTINUE",
    "InService, BUSY, false, ''",
    "InService, DISPENSABLE, true, ''",
    "Terminating, DISPENSABLE, true, ''",
    "Terminating:Wait, IN_SERVICE, true, e2d-out heartbeat",
    "Terminating:Wait, DISPENSABLE, false, e2d-out CONTINUE",
    "Warmed:Pending:Wait, IN_SERVICE, true, e2d-in heartbeat; e2d-out heartbeat",
    "Warmed:Pending:Wait, DISPENSABLE, false, e2d-in CONTINUE; e2d-out CONTINUE",
    "Warmed:Running, DISPENSABLE, false, ''",
    "Warmed:Terminating:Wait, DISPENSABLE, false, e2d-out CONTINUE"
  })
  void answersOnlyItsOwnHooks(String state, Readiness readiness, boolean again, String signals)
      throws Exception {
    addHooks();
    self.lifecycle = state;
    assertEquals(again, tags.lifecycle(QUERY, "", readiness));
    assertEquals(signals, String.join("; ", cloud.hooks.signals));
  }

  @Test
  void sendsAHeartbeatEveryTenSecondsAndCompletesOnce() throws Exception {
    addHooks();
    self.lifecycle = "Pending:Wait";
    for (int i = 0; i < 5; i++) {
      assertTrue(tell(Readiness.BUSY));
      pass(5);
    }
    assertFalse(tell(Readiness.IN_SERVICE));
    pass(10);
    assertFalse(tell(Readiness.IN_SERVICE));
    assertEquals(3, calls(AutoScalingApi.HEARTBEAT));
    assertEquals(1, calls(AutoScalingApi.COMPLETE));
    assertEquals(1, calls(AutoScalingApi.HOOKS));
  }

  /** The hooks time out after 5 minutes, so the heartbeat of minute 7 lasts until minute 12. */
  @ParameterizedTest
  @CsvSource({
    "Pending:Wait, LAUNCHING, ABANDON, InService InService InService, 8",
    "Pending:Wait, LAUNCHING, ABANDON, InService InService Terminating, 8",
    "Pending:Wait, LAUNCHING, ABANDON, InService, 8",
    "Pending:Wait, LAUNCHING, ABANDON, InService Pending:Wait, 20",
    "Pending:Wait, LAUNCHING, ABANDON, Pending:Wait Pending:Wait, 20",
    "Pending:Wait, LAUNCHING, CONTINUE, InService InService, 20",
    "Warmed:Pending:Wait, LAUNCHING, ABANDON, InService InService, 20",
    "Terminating:Wait, TERMINATING, ABANDON, InService InService, 20"
  })
  void letsOnlyALaunchBesideAServingGroupTimeOut(
      String state, String transition, String result, String others, int heartbeats)
      throws Exception {
    cloud.hooks.add("e2d", transition, result);
    self.lifecycle = state;
    setOthers(others.split(" ", -1));
    pass(3600);
    stayBusy(20);
    assertEquals(heartbeats, calls(AutoScalingApi.HEARTBEAT));
  }

  @Test
  void anOverdueLaunchIsExtendedAfterALossAndCanStillComplete() throws Exception {
    addHooks();
    self.lifecycle = "Pending:Wait";
    setOthers("InService", "InService");
    stayBusy(10);
    cloud.hooks.signals.clear();
    setOthers("InService", "Terminating");
    stayBusy(1);
    setOthers("InService", "InService");
    stayBusy(1);
    assertFalse(tell(Readiness.IN_SERVICE));
    assertEquals(
        List.of("e2d-in heartbeat", "e2d-in heartbeat", "e2d-in CONTINUE"), cloud.hooks.signals);
  }

  @Test
  void aLearnerGetsTwoHoursToCopyTheData() throws Exception {
    addHooks();
    self.lifecycle = "Pending:Wait";
    setOthers("InService", "InService");
    for (int tenMinutes = 0; tenMinutes < 15; tenMinutes++) {
      group.noteProgress();
      assertTrue(tell(Readiness.BUSY));
      pass(600);
    }
    assertEquals(12, calls(AutoScalingApi.HEARTBEAT));
  }

  private void setOthers(String... states) {
    List<String> ids = new ArrayList<>(List.of(self.id));
    for (String state : states) {
      FakeAws.Machine other = cloud.add("10.0.1." + ids.size(), Map.of());
      other.lifecycle = state;
      ids.add(other.id);
    }
    cloud.groups.put("etcd", ids);
  }

  private void stayBusy(int minutes) throws E2dException {
    for (int i = 0; i < minutes; i++) {
      assertTrue(tell(Readiness.BUSY));
      pass(60);
    }
  }

  @Test
  void followsAGroupThatLags() throws Exception {
    addHooks();
    cloud.hooks.active.clear();
    cloud.metadata.items.put(TARGET, "Terminated");
    group.notice(QUERY);
    assertTrue(tell(Readiness.BUSY));
    self.lifecycle = "Terminating:Wait";
    assertTrue(tell(Readiness.DISPENSABLE));
    cloud.hooks.active.add("e2d-out");
    pass(10);
    assertFalse(tell(Readiness.DISPENSABLE));
    assertEquals(List.of("e2d-out CONTINUE"), cloud.hooks.signals);
  }

  @Test
  void doesNotRepeatWhatIsDenied() throws Exception {
    cloud.denied.add(AutoScalingApi.HOOKS);
    self.lifecycle = "Pending:Wait";
    assertFalse(tell(Readiness.BUSY));
    pass(60);
    assertFalse(tell(Readiness.IN_SERVICE));
    assertEquals(1, calls(AutoScalingApi.HOOKS));
  }

  @Test
  void completesWithoutMetadataAndWithoutTheRightToHeartbeats() throws Exception {
    start(Map.of(Metadata.DISABLED, "true"));
    addHooks();
    cloud.denied.add(AutoScalingApi.HEARTBEAT);
    self.lifecycle = "Pending:Wait";
    tell(Readiness.BUSY);
    tell(Readiness.IN_SERVICE);
    assertEquals(List.of("e2d-in CONTINUE"), cloud.hooks.signals);
  }

  @Test
  void throttlingIsAFailure() {
    cloud.status = 429;
    assertEquals(
        ErrorCode.REFUSED_FOR_NOW,
        assertThrows(E2dException.class, () -> tell(Readiness.BUSY)).code());
  }
}
