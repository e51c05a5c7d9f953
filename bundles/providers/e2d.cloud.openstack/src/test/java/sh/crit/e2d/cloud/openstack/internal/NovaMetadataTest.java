package sh.crit.e2d.cloud.openstack.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.PartialAnswer;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class NovaMetadataTest extends DiscoveryContract {
  private static final Map<String, String> PROD = Map.of("role", "etcd", "cluster", "prod");

  private final FakeOpenStack cloud;
  private final NovaMetadata provider;

  NovaMetadataTest() throws IOException {
    cloud = new FakeOpenStack();
    provider = new NovaMetadata(cloud.environment());
  }

  @AfterEach
  void end() {
    provider.stop();
    cloud.close();
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    hosts.forEach(host -> cloud.add(host, PROD));
    cloud.add("10.9.9.9", Map.of("role", "etcd", "cluster", "test"));
    return provider;
  }

  @Override
  protected DiscoveryProvider failing() {
    cloud.api.fault =
        (request, usual) -> request.method.equals("GET") ? Told.of(503, "") : usual.get();
    return provider;
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    Map<String, String> environment = new HashMap<>(cloud.environment());
    environment.put("OS_AUTH_URL", "http://" + address);
    return Optional.of(new NovaMetadata(environment));
  }

  @Override
  protected Map<String, String> matches() {
    return PROD;
  }

  private DiscoveryProvider.Answer ask(Map<String, String> matches) throws E2dException {
    return provider.discover(
        new DiscoveryProvider.Query(matches, GOSSIP_PORT, Duration.ofSeconds(30)));
  }

  private void assertRefused(Map<String, String> matches, ErrorCode code, String part) {
    E2dException e = assertThrows(E2dException.class, () -> ask(matches));
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(part), e.getMessage());
  }

  @Test
  void everyServerThatMayRunIsAPeer() throws Exception {
    cloud.add("10.0.0.1", PROD).put("status", "MIGRATING");
    cloud.add("10.0.0.2", PROD).put("status", "ERROR");
    cloud.add("10.0.0.3", PROD).put("status", "SHUTOFF");
    cloud.add("10.0.0.4", PROD).putAll(Map.of("status", "BUILD", "addresses", Map.of()));

    DiscoveryProvider.Answer answer = ask(PROD);

    assertEquals(at("10.0.0.1", "10.0.0.2"), answer.peers());
    assertEquals(
        List.of(
            "server etcd-2 (id-2): its status is SHUTOFF",
            "server etcd-3 (id-3): it has no fixed address"),
        answer.leftOut());
  }

  @Test
  void ofSeveralNetworksTheNamedOneCounts() throws Exception {
    Object front = List.of(FakeOpenStack.address("10.0.0.1", "fixed"));
    Object back = List.of(FakeOpenStack.address("fd00::7", "fixed"));
    cloud.add("", PROD).put("addresses", Map.of("front", front, "back", back));

    assertEquals(at("10.0.0.1"), ask(PROD).peers());
    assertEquals(at("fd00::7"), ask(Map.of("role", "etcd", "network", "back")).peers());
    assertRefused(Map.of("network", "back"), ErrorCode.BAD_CONFIGURATION, "add metadata");
  }

  @Test
  void aCellThatIsDownMakesTheListIncomplete() {
    cloud.add("10.0.0.1", PROD);
    cloud.cellDown = true;

    assertRefused(PROD, ErrorCode.UNREACHABLE, "its cell is down");
    assertEquals(
        at("10.0.0.1"),
        PartialAnswer.of(assertThrows(E2dException.class, () -> ask(PROD))).peers());
  }

  @Test
  void anOlderNovaIsAskedInItsVersion() throws Exception {
    cloud.add("10.0.0.1", PROD);
    cloud.api.fault =
        (request, usual) ->
            request.header("OpenStack-API-Version").endsWith("2.69")
                ? Told.of(406, "")
                : usual.get();

    assertEquals(at("10.0.0.1"), ask(PROD).peers());
  }

  @Test
  void aMarkerThatIsGoneIsTriedAgain() {
    providerOf(IntStream.range(1, 150).mapToObj(i -> "10.0.0." + i).toList());
    cloud.api.fault =
        (request, usual) -> {
          cloud.servers.removeIf(server -> server.get("id").equals(request.query.get("marker")));
          return usual.get();
        };

    assertRefused(PROD, ErrorCode.UNREACHABLE, "changed its list");
  }

  @Test
  void aMissingRoleIsNamed() {
    Object fault = Map.of("forbidden", Map.of("code", 403, "message", "Policy doesn't allow it"));
    cloud.api.fault =
        (request, usual) -> request.method.equals("GET") ? Told.of(403, fault) : usual.get();

    assertRefused(PROD, ErrorCode.BAD_CONFIGURATION, "doesn't allow it); the user needs the role");
  }

  @Test
  void describesServersAndCallsNoneGone() throws Exception {
    cloud.add("10.0.0.1", PROD).put("OS-EXT-AZ:availability_zone", "az1");
    cloud.add("10.0.0.2", PROD).put("OS-EXT-STS:task_state", "deleting");
    cloud.add("10.0.0.3", PROD).put("status", "DELETED");

    List<CloudMachine> machines = provider.machines(query(), Set.of("id-9")).orElseThrow();

    assertEquals(
        List.of(State.RUNNING, State.TERMINATING, State.STOPPED),
        machines.stream().map(CloudMachine::state).toList());
    assertEquals("az1", machines.get(0).zone());
  }

  @Test
  void aCellThatIsDownLeavesTheMachinesUnknown() {
    cloud.add("10.0.0.1", PROD);
    cloud.cellDown = true;

    assertThrows(E2dException.class, () -> listedBy(provider));
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1"))).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    cloud.servers.get(0).putAll(Map.of("metadata", Map.of(), "status", "SHUTOFF"));
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
    assertEquals(Optional.empty(), provider.state(query(), "../" + id));
    assertEquals(Optional.empty(), provider.state(query(), "id-9"));
    cloud.servers.get(0).put("status", "UNKNOWN");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
    cloud.servers.get(0).put("status", "SOFT_DELETED");
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.api.fault = (request, usual) -> Told.of(404, "<html>");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
  }

  @Test
  void anEmptyPageWithALinkIsNotTheLast() {
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("/servers/detail")
                ? Told.of(200, "{servers: [], servers_links: [{rel: next}]}")
                : usual.get();
    assertRefused(PROD, ErrorCode.UNREACHABLE, "incomplete list");
  }
}
