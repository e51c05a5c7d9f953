package sh.crit.e2d.discovery.aws.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;
import sh.crit.e2d.testkit.cloud.FakeAws;

class AwsMachinesTest extends InGroup {
  private static List<CloudMachine> machines(DiscoveryProvider provider, String... unresponsive)
      throws E2dException {
    return provider.machines(QUERY, Set.of(unresponsive)).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "pending, Pending, STARTING",
    "running, Pending:Wait, RUNNING",
    "running, Standby, RUNNING",
    "running, Terminating:Wait, TERMINATING",
    "shutting-down, InService, TERMINATING",
    "shutting-down, Terminated, TERMINATING",
    "stopped, InService, STOPPED",
    "unheard-of, InService, STOPPED",
    "stopped, Warmed:Stopped,"
  })
  void combinesTheStatesOfEc2AndTheGroup(String state, String lifecycle, State expected)
      throws Exception {
    self.state = state;
    self.lifecycle = lifecycle;
    List<CloudMachine> all =
        expected == null
            ? List.of()
            : List.of(new CloudMachine(self.id, "10.0.0.1", self.zone, expected));
    assertEquals(all, machines(group, self.id));
    assertEquals(all, machines(tags, self.id));
    assertEquals(Optional.ofNullable(expected), group.state(QUERY, self.id));
  }

  @Test
  void onlyATerminatedInstanceIsGone() throws Exception {
    FakeAws.Machine ended = cloud.add("10.0.0.2", Map.of());
    ended.state = "terminated";
    FakeAws.Machine untagged = cloud.add("10.0.0.3", Map.of());
    for (DiscoveryProvider provider : List.of(group, tags)) {
      List<CloudMachine> all = machines(provider, ended.id, untagged.id, "i-0f0f", "droplet-1");
      assertEquals(List.of(CloudMachine.gone(ended.id)), all.subList(1, all.size()));
    }
  }

  @Test
  void anInstanceThatEc2DoesNotListYetIsStarting() throws Exception {
    self.known = false;
    assertEquals(
        List.of(new CloudMachine(self.id, "", self.zone, State.STARTING)),
        machines(group, self.id));
  }

  @Test
  void tagsNeedNoRightToAutoScaling() throws Exception {
    cloud.denied.add(AutoScalingApi.INSTANCES);
    self.lifecycle = "Terminating";
    assertEquals(State.RUNNING, machines(tags).get(0).state());
    pass(60);
    assertFalse(tags.lifecycle(QUERY, self.id, Readiness.BUSY));
    assertEquals(1, calls(AutoScalingApi.INSTANCES));
    cloud.denied.clear();
    pass(240);
    assertEquals(State.TERMINATING, machines(tags).get(0).state());
  }

  @Test
  void tagsDoWithoutAutoScalingOnlyIfItHasNeverAnswered() throws Exception {
    cloud.status = 503;
    cloud.spoiledFrom = 2;
    assertEquals(1, machines(tags).size());
    pass(2);
    cloud.spoiledFrom = 6;
    assertEquals(1, machines(tags).size());
    assertThrows(E2dException.class, () -> machines(tags));
  }

  @Test
  void tagsLeaveAutoScalingAloneWithoutAGroup() throws Exception {
    self.known = false;
    String id = cloud.add("10.0.0.2", QUERY.matches()).id;
    machines(tags);
    assertFalse(tags.lifecycle(QUERY, id, Readiness.BUSY));
    assertEquals(List.of("DescribeInstances"), cloud.calls);
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    FakeAws.Machine other = cloud.add("10.0.0.2", Map.of());
    other.state = "stopped";
    for (DiscoveryProvider provider : List.of(group, tags)) {
      assertEquals(Optional.of(State.STOPPED), provider.state(QUERY, other.id));
      assertEquals(Optional.empty(), provider.state(QUERY, "i-0f0f"));
      assertEquals(Optional.empty(), provider.state(QUERY, "droplet-1"));
    }
  }
}
