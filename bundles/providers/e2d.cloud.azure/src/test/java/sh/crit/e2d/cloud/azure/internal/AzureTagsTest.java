package sh.crit.e2d.cloud.azure.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class AzureTagsTest extends DiscoveryContract {
  private final FakeAzure cloud = new FakeAzure();
  private volatile long nanos;
  private final AzureTags provider = new AzureTags(cloud.environment(), () -> nanos);

  AzureTagsTest() throws IOException {}

  @AfterEach
  void end() {
    provider.close();
    cloud.close();
  }

  @Override
  protected DiscoveryProvider failing() {
    cloud.api.fault =
        (request, usual) -> request.path.contains("etadata") ? usual.get() : Told.of(200, "{}");
    return provider;
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    return Optional.of(new AzureTags(FakeAzure.environment(address), () -> nanos));
  }

  private Answer find(Map<String, String> matches) throws E2dException {
    return provider.discover(new Query(matches, GOSSIP_PORT, Duration.ofMinutes(1)));
  }

  private void assertFails(ErrorCode code, String words, Map<String, String> matches) {
    E2dException e = assertThrows(E2dException.class, () -> find(matches));
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("cluster", "etcd", "subscription", "sub");
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    cloud.ordinary("", FakeAzure.GROUP, "10.8.8.8", "running", Map.of("cluster", "ETCD"));
    hosts.forEach(
        host -> cloud.ordinary("", FakeAzure.GROUP, host, "running", Map.of("Cluster", "etcd")));
    return provider;
  }

  @Test
  void findsMachinesOfSetsAndInterfacesOfOtherGroups() throws Exception {
    Map<String, String> tags = Map.of("cluster", "etcd");
    cloud.ordinary("", "/subscriptions/sub/resourceGroups/net", "10.0.0.1", "running", tags);
    cloud.uniform(cloud.set("etcd", "Uniform", tags), "10.0.0.2", "running");
    cloud.uniform(cloud.set("other", "Uniform", Map.of()), "10.8.8.8", "running");
    assertEquals(at("10.0.0.2", "10.0.0.1"), find(tags).peers());
  }

  @Test
  void fiveNodesUseLessThanAThirdOfAMachinesReads() throws Exception {
    cloud.ordinary("", FakeAzure.GROUP, "10.0.0.1", "running", Map.of("cluster", "etcd"));
    cloud.ordinary("", FakeAzure.GROUP, "10.0.0.2", "stopped", Map.of("cluster", "etcd"));
    int minutes = 6;
    for (int second = 0; second < minutes * 60; second += 10) {
      nanos = Duration.ofSeconds(second).toNanos();
      assertEquals(at("10.0.0.1"), find(matches()).peers());
    }
    long reads = 5 * Math.max(cloud.count("/vm0?"), cloud.count("/vm2?"));
    assertTrue(reads < 12 * minutes / 3, reads + " reads");
  }

  @Test
  void aMachineThatIsStartedIsFoundAtOnce() throws Exception {
    String id =
        cloud.ordinary("", FakeAzure.GROUP, "10.0.0.1", "stopped", Map.of("cluster", "etcd"));
    cloud.property(id, "provisioningState", "Succeeded");
    assertEquals(List.of(), find(matches()).peers());
    cloud.property(id, "provisioningState", "Updating");
    cloud.view(id, "starting", false);
    assertEquals(at("10.0.0.1"), find(matches()).peers());
  }

  @Test
  void anEmptyUniformSetHidesNoOtherMachine() throws Exception {
    providerOf(List.of("10.0.0.1"));
    cloud.set("old", "Uniform", Map.of("cluster", "etcd"));
    assertEquals(at("10.0.0.1"), find(matches()).peers());
  }

  @Test
  void aTaggedMachineOfATaggedSetIsReadOnce() throws Exception {
    Map<String, String> tags = Map.of("cluster", "etcd");
    cloud.ordinary(
        cloud.set("etcd", "Flexible", tags), FakeAzure.GROUP, "10.0.0.1", "stopped", tags);
    assertEquals(1, find(tags).leftOut().size());
    assertEquals(0, cloud.count("/vm1?"));
  }

  @Test
  void aMachineInAStandbyPoolIsNeitherAPeerNorAwaited() throws Exception {
    String path =
        cloud.ordinary("", FakeAzure.GROUP, "10.0.0.1", "running", Map.of("cluster", "etcd"));
    String id = listedBy(provider).get(0).id();
    cloud.view(path, "running", true);
    nanos = Duration.ofMinutes(2).toNanos();
    assertEquals(List.of(), find(matches()).peers());
    assertEquals(List.of(), find(matches()).peers(), "from the cached state");
    assertEquals(Optional.empty(), provider.state(query(), id));
  }

  /** Three nodes that wait for two minutes ask that often. */
  @Test
  void aMachineThatIsOffDoesNotGetWaitingNodesThrottled() throws Exception {
    providerOf(List.of("10.0.0.1"));
    cloud.ordinary("", FakeAzure.GROUP, "10.0.0.2", "stopped", Map.of("cluster", "etcd"));
    for (int i = 0; i < 72; i++) {
      assertEquals(at("10.0.0.1"), find(matches()).peers());
    }
  }

  @Test
  void aMachineWhoseStateIsNotToldCountsAsAPeer() throws Exception {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    cloud.api.fault =
        (request, usual) ->
            request.query.containsKey("$expand") ? FakeAzure.error(429, "no") : usual.get();

    assertEquals(at("10.0.0.1", "10.0.0.2"), find(matches()).peers());
  }

  @ParameterizedTest
  @CsvSource({"429, REFUSED_FOR_NOW, too many requests", "403, BAD_CONFIGURATION, role Reader"})
  void refusalsAreExplained(int status, ErrorCode code, String words) {
    cloud.api.fault =
        (request, usual) ->
            request.path.startsWith("/sub") ? FakeAzure.error(status, "no") : usual.get();
    assertFails(code, words, matches());
  }

  @Test
  void aResourceGroupIsNoTag() {
    assertFails(ErrorCode.BAD_CONFIGURATION, "at least one tag", Map.of("resourceGroup", "own"));
  }

  @Test
  void aMachineThatMayHaveBeenMovedIsNotGone() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1", "10.0.0.2"))).get(0).id();
    String path = FakeAzure.GROUP + AzureMachines.MACHINES + "/vm2";
    AzureTags racing = new AzureTags(cloud.environment(), racingClock());

    cloud.field(path, "tags", Map.of());
    assertFalse(callsGone(racing, id), "it has only lost its tag");
    cloud.resources.remove(path);
    assertFalse(callsGone(racing, id));
    racing.close();
  }

  @Test
  void eventsAreSwitchedOnOnlyWhereTheyCanBringANotice() throws Exception {
    listedBy(providerOf(List.of("10.0.0.1")));
    assertEquals(MachineNotice.NONE, provider.notice(query()));
    assertEquals(0, cloud.count("scheduledevents"));

    cloud.property(FakeAzure.GROUP + AzureMachines.MACHINES + "/vm2", "priority", "Spot");
    find(matches());
    assertEquals(MachineNotice.NONE, provider.notice(query()));
    assertEquals(1, cloud.count("scheduledevents"));
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1"))).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    String path = FakeAzure.GROUP + AzureMachines.MACHINES + "/vm2";
    cloud.field(path, "tags", Map.of());
    cloud.property(
        path, "instanceView", Map.of("statuses", List.of(Map.of("code", "PowerState/stopped"))));
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
    assertEquals(Optional.empty(), provider.state(query(), "../" + id));
    assertEquals(Optional.empty(), provider.state(query(), id.replace("@", "0@")));
    cloud.property(path, "instanceView", Map.of());
    assertThrows(E2dException.class, () -> provider.state(query(), id));
    cloud.field(path, "location", "eastus");
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.resources.remove(path);
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.api.fault = (request, usual) -> FakeAzure.error(404, "");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
  }
}
