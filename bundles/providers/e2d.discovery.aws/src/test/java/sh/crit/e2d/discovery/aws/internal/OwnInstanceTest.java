package sh.crit.e2d.discovery.aws.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

class OwnInstanceTest extends InGroup {
  @ParameterizedTest
  @CsvSource({
    "InService, NONE",
    "Standby, NONE",
    "Detached, NONE",
    "<html>, NONE",
    "Terminated, TERMINATION",
    "Warmed:Terminated, TERMINATION",
    "Warmed:Stopped, RESERVE"
  })
  void readsTheTargetState(String target, MachineNotice expected) throws Exception {
    cloud.metadata.items.put(TARGET, target);
    assertEquals(expected, group.notice(QUERY));
  }

  @Test
  void aSpotInterruptionComesFirst() throws Exception {
    cloud.metadata.items.put(TARGET, "Terminated");
    cloud.metadata.items.put("spot/instance-action", "{\"action\": \"stop\"}");
    assertEquals(MachineNotice.INTERRUPTION, tags.notice(QUERY));
  }

  @Test
  void keepsItsSessionUntilThatIsRefused() throws Exception {
    assertEquals(MachineNotice.NONE, group.notice(QUERY));
    assertEquals(1, cloud.metadata.begun.get());
    cloud.metadata.token = "another";
    assertThrows(E2dException.class, () -> group.notice(QUERY));
    assertEquals(MachineNotice.NONE, group.notice(QUERY));
    assertEquals(List.of(), cloud.calls);
  }

  @Test
  void seldomAsksAServiceThatHasNeverAnswered() throws Exception {
    cloud.metadata.sessions = false;
    for (int second = 0; second < 600; second += 2) {
      assertEquals(MachineNotice.NONE, group.notice(QUERY));
      pass(2);
    }
    assertEquals(9, cloud.metadata.requests.get());
  }

  @Test
  void neverAsksAServiceThatIsSwitchedOff() throws Exception {
    start(Map.of(Metadata.DISABLED, "TRUE", "AWS_REGION", ""));
    assertEquals(MachineNotice.NONE, group.notice(QUERY));
    assertFalse(group.lifecycle(QUERY, "", Readiness.BUSY));
    E2dException e =
        assertThrows(
            E2dException.class, () -> group.discover(new Query(Map.of(), 7980, QUERY.deadline())));
    assertTrue(e.getMessage().contains(Metadata.DISABLED), e.getMessage());
    assertEquals(0, cloud.metadata.requests.get());
  }
}
