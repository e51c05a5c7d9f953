package sh.crit.e2d.cloud.google.internal;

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
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PartialAnswer;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class GoogleInstanceGroupTest extends DiscoveryContract {
  private final FakeGoogleCloud cloud = new FakeGoogleCloud();
  private final GoogleInstanceGroup provider = new GoogleInstanceGroup(cloud.environment());

  GoogleInstanceGroupTest() throws IOException {}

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
    return Optional.of(new GoogleInstanceGroup(FakeGoogleCloud.environment(address)));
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
  protected DiscoveryProvider providerOf(List<String> hosts) {
    cloud.instance("10.8.8.8", "RUNNING", Map.of());
    cloud.groups.put(
        "regions/r/instanceGroups/etcd",
        hosts.stream().map(host -> cloud.instance(host, "RUNNING", Map.of())).toList());
    cloud.metadata.put(
        "instance/attributes/created-by", "projects/123/regions/r/instanceGroupManagers/etcd");
    return provider;
  }

  @Test
  void aNamedGroupNeedsNoMetadataButTheToken() throws Exception {
    cloud.metadata.clear();
    cloud.groups.put(
        "zones/a/instanceGroups/etcd",
        List.of(cloud.instance("10.0.0.1", "RUNNING", Map.of()), "gone"));
    assertEquals(
        new Answer(at("10.0.0.1"), List.of("instance gone: it does not exist")),
        find(Map.of("name", "etcd", "zone", "a", "project", "own")));
  }

  @Test
  void theOwnGroupIsInTheProjectOfTheInstance() throws Exception {
    providerOf(List.of("10.0.0.1"));
    Map<String, String> environment = cloud.environment();
    environment.put("GOOGLE_CLOUD_PROJECT", "of-the-backups");
    GoogleInstanceGroup other = new GoogleInstanceGroup(environment);
    try {
      assertEquals(
          new Answer(at("10.0.0.1"), List.of()),
          other.discover(new Query(Map.of(), GOSSIP_PORT, Duration.ofMinutes(1))));
    } finally {
      other.close();
    }
  }

  @Test
  void peersInOtherZonesAreFoundWhileOneIsDown() {
    providerOf(List.of());
    cloud.groups.put(
        "regions/r/instanceGroups/etcd",
        List.of("b-1", "b-2", cloud.instance("10.0.0.1", "RUNNING", Map.of())));
    cloud.zoneDown = true;

    E2dException e = assertThrows(E2dException.class, () -> find(Map.of()));

    assertEquals(at("10.0.0.1"), PartialAnswer.of(e).peers());
    assertEquals(1, cloud.count("/zones/b/"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unreachables: [b]", "warning: {code: PARTIAL_SUCCESS}"})
  void aPartialListIsNotAnEmptyOne(String part) {
    providerOf(List.of());
    cloud.api.fault =
        (request, usual) ->
            request.method.equals("POST") ? Told.of(200, "{kind: k, " + part + "}") : usual.get();
    assertFails(ErrorCode.UNREACHABLE, "all zones", Map.of());
  }

  @Test
  void aGroupThatDoesNotExistIsNotAnEmptyOne() {
    assertFails(ErrorCode.BAD_CONFIGURATION, "404", Map.of("name", "other", "region", "r"));
  }

  @Test
  void saysWhichMatchIsMissing() {
    assertFails(ErrorCode.BAD_CONFIGURATION, "either zone or region", Map.of("name", "etcd"));
    assertFails(ErrorCode.BAD_CONFIGURATION, "is needed with zone", Map.of("zone", "a"));
    assertFails(ErrorCode.BAD_CONFIGURATION, "set discovery.matches.name", Map.of());
    cloud.metadata.put("instance/attributes/created-by", "a tool");
    assertFails(ErrorCode.BAD_CONFIGURATION, "not in a managed group", Map.of());
  }

  private void managerSays(Told told) {
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("/regions/r/instanceGroupManagers/etcd/listManagedInstances")
                ? told
                : usual.get();
  }

  @Test
  void anInstanceThatItsGroupDeletesIsTerminating() throws Exception {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    managerSays(
        Told.of(
            200,
            "{managedInstances: [{id: '1001', currentAction: DELETING},"
                + " {id: '1002', currentAction: RESTARTING}, {currentAction: DELETING}]}"));

    List<CloudMachine> machines = listedBy(provider);

    assertEquals(
        List.of(State.TERMINATING, State.RUNNING),
        machines.stream().map(CloudMachine::state).toList());
    managerSays(FakeGoogleCloud.error(403, "forbidden"));
    assertEquals(2, listedBy(provider).size());
  }

  @Test
  void anInstanceThatLeftItsGroupIsNotGoneUntilItIsDeleted() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1", "10.0.0.2"))).get(0).id();
    GoogleInstanceGroup racing = new GoogleInstanceGroup(cloud.environment(), racingClock());

    cloud.groups.put("regions/r/instanceGroups/etcd", List.of("vm-2"));
    assertFalse(callsGone(racing, id));
    cloud.instances.remove(1);
    assertTrue(callsGone(racing, id));
    racing.close();
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1"))).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    cloud.groups.put("regions/r/instanceGroups/etcd", List.of());
    cloud.instances.get(1).put("status", "STAGING");
    assertEquals(Optional.of(State.STARTING), provider.state(query(), id));
  }

  @Test
  void listsWithoutTheParameterForPartialResultsIfThatIsRefused() throws Exception {
    providerOf(List.of("10.0.0.1"));
    cloud.api.fault =
        (request, usual) ->
            request.query.containsKey("returnPartialSuccess")
                ? FakeGoogleCloud.error(400, "invalid")
                : usual.get();
    assertEquals(at("10.0.0.1"), find(Map.of()).peers());
  }
}
