package sh.crit.e2d.cloud.azure.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PartialAnswer;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class AzureScaleSetTest extends DiscoveryContract {
  private final FakeAzure cloud = new FakeAzure();
  private final AzureScaleSet provider = new AzureScaleSet(cloud.environment());

  AzureScaleSetTest() throws IOException {}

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
    return Optional.of(new AzureScaleSet(FakeAzure.environment(address)));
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
    return Map.of("name", "etcd");
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    cloud.uniform(cloud.set("other", "Uniform", Map.of()), "10.8.8.8", "running");
    String set = cloud.set("etcd", "Uniform", Map.of());
    hosts.forEach(host -> cloud.uniform(set, host, "running"));
    return provider;
  }

  @Test
  void findsTheOwnFlexibleSetOverSeveralPages() throws Exception {
    cloud.ownSet = "etcd";
    String set = cloud.set("etcd", "Flexible", Map.of());
    cloud.ordinary("", FakeAzure.GROUP, "10.8.8.8", "running", Map.of());
    cloud.ordinary(set, FakeAzure.GROUP, "10.8.8.9", "deallocated", Map.of());
    for (int i = 1; i <= 60; i++) {
      cloud.ordinary(set, FakeAzure.GROUP, "10.0.0." + i, "starting", Map.of());
    }
    Answer answer = find(Map.of());
    assertEquals(60, answer.peers().size());
    assertEquals(List.of("machine vm3: its state is PowerState/deallocated"), answer.leftOut());
  }

  @Test
  void aMachineWhoseInterfaceIsNotListedIsAFailure() {
    providerOf(List.of("10.0.0.1"));
    cloud.resources.keySet().removeIf(id -> id.endsWith("/nic"));
    assertFails(ErrorCode.UNREACHABLE, "does not list the interface", matches());
  }

  /** Three nodes that wait for two minutes ask that often. */
  @Test
  void waitingNodesAreNotThrottled() throws Exception {
    providerOf(List.of("10.0.0.1"));
    for (int i = 0; i < 72; i++) {
      assertEquals(at("10.0.0.1"), find(matches()).peers());
    }
  }

  @Test
  void azureIsLeftAloneForAsLongAsItAsks() {
    cloud.api.fault =
        (request, usual) ->
            request.path.startsWith("/sub")
                ? FakeAzure.error(429, "OperationNotAllowed").with("Retry-After", "600")
                : usual.get();

    assertFails(ErrorCode.REFUSED_FOR_NOW, "too many requests", matches());
    assertFails(ErrorCode.REFUSED_FOR_NOW, "too many requests", matches());

    assertEquals(1, cloud.count("/subscriptions/"));
  }

  private List<HostPort> foundDespite(String words) {
    E2dException e = assertThrows(E2dException.class, () -> find(matches()));
    assertTrue(e.getMessage().contains(words), e.getMessage());
    return PartialAnswer.of(e).peers();
  }

  @Test
  void noAnswerIsCompleteWhileAzureMayDeleteExtraMachines() throws Exception {
    String set = cloud.set("etcd", "Uniform", Map.of());
    cloud.property(set, "overprovision", true);
    cloud.property(set, "provisioningState", "Creating");
    cloud.field(set, "sku", Map.of("capacity", 1));
    cloud.uniform(set, "10.0.0.1", "running");
    String extra = cloud.uniform(set, "10.0.0.2", "running");
    assertEquals(List.of(), foundDespite("overprovision"), "an extra machine must not join");

    cloud.field(set, "sku", Map.of("capacity", 2));
    assertEquals(at("10.0.0.1", "10.0.0.2"), foundDespite("overprovision"));

    cloud.property(set, "provisioningState", "Succeeded");
    cloud.property(extra, "provisioningState", "Deleting");
    assertEquals(at("10.0.0.1", "10.0.0.2"), foundDespite("overprovision"));

    cloud.resources.remove(extra);
    assertEquals(at("10.0.0.1"), find(matches()).peers());
  }

  @Test
  void aSetWithoutOverprovisioningIsNotWaitedFor() throws Exception {
    String set = cloud.set("etcd", "Uniform", Map.of());
    cloud.property(set, "overprovision", false);
    cloud.property(set, "provisioningState", "Creating");
    cloud.property(cloud.uniform(set, "10.0.0.1", "running"), "provisioningState", "Creating");

    assertEquals(at("10.0.0.1"), find(matches()).peers());
  }

  @Test
  void oneMachineWithoutInterfaceHidesNoOther() {
    String set = cloud.set("etcd", "Uniform", Map.of());
    cloud.resources.remove(cloud.uniform(set, "10.0.0.1", "running") + "/networkInterfaces/nic");
    cloud.uniform(set, "10.0.0.2", "running");

    assertEquals(at("10.0.0.2"), foundDespite("does not list the interface"));
  }

  @Test
  void metadataThatAreBeingUpdatedAreNoMistakeOfTheConfiguration() {
    cloud.api.fault = (request, usual) -> Told.of(404, "");
    assertFails(ErrorCode.UNREACHABLE, "404", matches());
  }

  @Test
  void aSetThatDoesNotExistIsNotAnEmptyOne() {
    assertFails(ErrorCode.BAD_CONFIGURATION, "because ResourceNotFound", matches());
    assertFails(ErrorCode.BAD_CONFIGURATION, "not in a scale set", Map.of());
  }

  @Test
  void withAllMatchesOnlyTheTokenComesFromTheMachine() throws Exception {
    providerOf(List.of("10.0.0.1"));
    assertEquals(
        at("10.0.0.1"),
        find(Map.of("name", "etcd", "resourceGroup", "own (1)", "subscription", "sub")).peers());
    assertEquals(0, cloud.count("/metadata/instance"));
  }

  @Test
  void describesMachinesWhileTheSetChanges() throws Exception {
    String set = cloud.set("etcd", "Uniform", Map.of());
    String first = cloud.uniform(set, "10.0.0.1", "running");
    cloud.field(first, "location", "westeurope");
    cloud.field(first, "zones", List.of("2"));
    cloud.uniform(set, "10.0.0.2", "starting");
    cloud.uniform(set, "10.0.0.3", "deallocated");
    cloud.property(cloud.uniform(set, "10.0.0.4", "running"), "provisioningState", "Deleting");

    List<CloudMachine> machines = listedBy(provider);

    assertEquals(
        List.of(State.RUNNING, State.STARTING, State.STOPPED, State.TERMINATING),
        machines.stream().map(CloudMachine::state).toList());
    assertEquals("westeurope-2", machines.get(0).zone());
  }

  @Test
  void aMachineIsGoneOnlyIfItsSetDeniesIt() throws Exception {
    String set = cloud.set("etcd", "Uniform", Map.of());
    String path = cloud.uniform(set, "10.0.0.1", "running");
    cloud.uniform(set, "10.0.0.2", "running");
    String id = listedBy(provider).get(0).id();
    cloud.resources.remove(path);
    AzureScaleSet racing = new AzureScaleSet(cloud.environment(), racingClock());

    for (String code :
        List.of(
            "",
            "SubscriptionNotFound",
            "ResourceGroupNotFound",
            "ParentResourceNotFound",
            "ResourceNotFound",
            "NotFound")) {
      cloud.api.fault =
          (request, usual) ->
              request.path.equalsIgnoreCase(path) ? FakeAzure.error(404, code) : usual.get();
      assertEquals(code.equals("NotFound"), callsGone(racing, id), code);
    }
    racing.close();
  }

  private MachineNotice noticeOf(String type, String machine) throws E2dException {
    cloud.events = "{EventType: %s, Resources: [%s]}".formatted(type, machine);
    return provider.notice(query());
  }

  @Test
  void onlyTheEndOfThisMachineIsANotice() throws Exception {
    cloud.property(
        cloud.set("etcd", "Uniform", Map.of()),
        "virtualMachineProfile",
        Map.of(
            "scheduledEventsProfile",
            Map.of("terminateNotificationProfile", Map.of("enable", true))));
    listedBy(provider);

    assertEquals(MachineNotice.TERMINATION, noticeOf("Terminate", "etcd_0, etcd_1"));
    assertEquals(MachineNotice.INTERRUPTION, noticeOf("Preempt", "etcd_1"));
    assertEquals(MachineNotice.NONE, noticeOf("Terminate", "etcd_10"));
    for (String type : List.of("Reboot", "Redeploy", "Freeze")) {
      assertEquals(MachineNotice.NONE, noticeOf(type, "etcd_1"));
    }
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    cloud.uniform(cloud.set("old", "Uniform", Map.of()), "10.0.0.1", "deallocated");
    DiscoveryProvider.Query old =
        new DiscoveryProvider.Query(Map.of("name", "old"), GOSSIP_PORT, query().deadline());
    String id = provider.machines(old, Set.of()).orElseThrow().get(0).id();
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
  }

  @Test
  void aFailedMachineWithoutAnInterfaceIsLeftOutUnlessItRuns() throws Exception {
    String set = cloud.set("etcd", "Uniform", Map.of());
    cloud.uniform(set, "10.0.0.1", "running");
    String failed = cloud.uniform(set, "10.0.0.2", "running");
    cloud.resources.remove(failed + "/networkInterfaces/nic");
    cloud.property(failed, "provisioningState", "Failed");
    assertEquals(at("10.0.0.1"), foundDespite("does not list the interface"));

    cloud.property(failed, "instanceView", Map.of());
    assertEquals(at("10.0.0.1"), find(matches()).peers());
    assertEquals(2, listedBy(provider).size());

    cloud.api.fault =
        (request, usual) -> request.path.endsWith("/nic") ? Told.of(404, "") : usual.get();
    assertEquals(at("10.0.0.1"), foundDespite("404"), "a proxy's answer proves nothing");
  }

  @Test
  void aFlexibleSetWhoseMachinesAreHiddenIsNotEmpty() throws Exception {
    String set = cloud.set("etcd", "Flexible", Map.of());
    cloud.property(set, "provisioningState", "Succeeded");
    cloud.field(set, "sku", Map.of("capacity", 0));
    assertEquals(List.of(), find(matches()).peers());
    cloud.field(set, "sku", Map.of("capacity", 3));
    assertFails(ErrorCode.UNREACHABLE, "role Reader", matches());
  }

  @Test
  void machinesInAStandbyPoolTakeNoPart() throws Exception {
    String set = cloud.set("etcd", "Flexible", Map.of());
    cloud.ordinary(set, FakeAzure.GROUP, "10.0.0.1", "running", Map.of());
    cloud.view(
        cloud.ordinary(set, FakeAzure.GROUP, "10.0.0.2", "running", Map.of()), "deallocated", true);
    cloud.ownId = cloud.ordinary(set, FakeAzure.GROUP, "10.0.0.3", "running", Map.of());
    cloud.view(cloud.ownId, "running", true);

    assertEquals(at("10.0.0.1"), find(matches()).peers());
    assertEquals(1, listedBy(provider).size());
    assertEquals(MachineNotice.RESERVE, provider.notice(query()));

    cloud.view(cloud.ownId, "running", false);
    assertEquals(at("10.0.0.1", "10.0.0.3"), find(matches()).peers());
    assertEquals(MachineNotice.NONE, provider.notice(query()));
    assertEquals(0, cloud.count("scheduledevents"));
  }

  @Test
  void aLinkWithoutAPathDoesNotEndAList() {
    providerOf(List.of("10.0.0.1"));
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("/virtualMachines")
                ? Told.of(200, Map.of("value", List.of(), "nextLink", cloud.api.url()))
                : usual.get();
    assertFails(ErrorCode.UNREACHABLE, "invalid link", matches());
  }
}
