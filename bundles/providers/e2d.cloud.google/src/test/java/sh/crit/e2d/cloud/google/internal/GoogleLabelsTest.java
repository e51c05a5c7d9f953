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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;
import sh.crit.e2d.spi.discovery.PartialAnswer;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class GoogleLabelsTest extends DiscoveryContract {
  private final FakeGoogleCloud cloud = new FakeGoogleCloud();
  private final GoogleLabels provider = new GoogleLabels(cloud.environment());

  GoogleLabelsTest() throws IOException {}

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
    return Optional.of(new GoogleLabels(FakeGoogleCloud.environment(address)));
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
    return Map.of("cluster", "etcd", "prod", "");
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    cloud.instance("10.8.8.8", "RUNNING", Map.of("cluster", "etcd", "prod", "no"));
    hosts.forEach(host -> cloud.instance(host, "RUNNING", matches()));
    return provider;
  }

  @Test
  void instancesThatAreOffAreLeftOut() throws Exception {
    cloud.instance("10.0.0.1", "STAGING", matches());
    cloud.instance("10.0.0.2", "TERMINATED", matches());
    assertEquals(
        new Answer(at("10.0.0.1"), List.of("instance vm-1: its status is TERMINATED")),
        find(matches()));
    assertEquals(1, cloud.count(HttpApi.encoded("(labels.cluster = \"etcd\") (labels.prod:*)")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "unreachables: [b]",
        "items: {b: {warning: {code: UNREACHABLE}}}",
        "warning: {code: PARTIAL_SUCCESS}"
      })
  void aZoneThatDoesNotAnswerIsAFailure(String part) {
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("instances")
                ? Told.of(200, "{kind: k, " + part + "}")
                : usual.get();
    assertFails(ErrorCode.UNREACHABLE, "all zones", matches());
  }

  @Test
  void peersInOtherZonesAreFoundWhileOneIsDown() {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    cloud.zoneDown = true;

    E2dException e = assertThrows(E2dException.class, () -> find(matches()));

    assertEquals(at("10.0.0.1", "10.0.0.2"), PartialAnswer.of(e).peers());
    assertTrue(e.getMessage().contains("zones/b"), e.getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "rateLimitExceeded, REFUSED_FOR_NOW, too many requests",
    "forbidden, BAD_CONFIGURATION, roles/compute.viewer"
  })
  void aRateLimitIsToldFromAMissingPermission(String reason, ErrorCode code, String words) {
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("instances") ? FakeGoogleCloud.error(403, reason) : usual.get();
    assertFails(code, words, matches());
  }

  @Test
  void aRejectedTokenIsReplaced() throws Exception {
    find(matches());
    cloud.valid = "ya29.the-next-token";
    assertFails(ErrorCode.BAD_CONFIGURATION, "401", matches());
    find(matches());
    assertEquals(2, cloud.count("/token"));
  }

  @Test
  void aLabelThatCannotExistIsAMistake() {
    assertFails(ErrorCode.BAD_CONFIGURATION, "discovery.matches.Name", Map.of("Name", "etcd"));
  }

  @Test
  void aTerminatedInstanceIsOnlyStopped() throws Exception {
    List.of("STAGING", "RUNNING", "STOPPING", "TERMINATED")
        .forEach(status -> cloud.instance("10.0.0.1", status, matches()));

    List<CloudMachine> machines = listedBy(provider);

    assertEquals(
        List.of(State.STARTING, State.RUNNING, State.STOPPED, State.STOPPED),
        machines.stream().map(CloudMachine::state).toList());
    assertEquals("a", machines.get(0).zone());
    cloud.zoneDown = true;
    assertThrows(E2dException.class, () -> listedBy(provider));
  }

  @Test
  void onlyADeletedInstanceOfThisProjectIsGone() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1", "10.0.0.2"))).get(0).id();
    GoogleLabels racing = new GoogleLabels(cloud.environment(), racingClock());

    cloud.instances.get(1).putAll(Map.of("name", "renamed", "labels", Map.of()));
    assertFalse(callsGone(racing, id));
    cloud.instances.get(1).putAll(Map.of("name", "vm-1", "id", "77"));
    assertTrue(callsGone(racing, id), "another instance has its name");
    assertFalse(callsGone(racing, id.replace("@own", "@other")));
    assertFalse(callsGone(racing, "../" + id));
    cloud.api.fault =
        (request, usual) -> request.path.contains("/zones/") ? Told.of(404, "<html>") : usual.get();
    assertFalse(callsGone(racing, id), "a proxy answers");
    racing.close();
  }

  @Test
  void aPreemptionIsANotice() throws Exception {
    cloud.metadata.put("instance/preempted", "FALSE");
    assertEquals(MachineNotice.NONE, provider.notice(query()));
    cloud.metadata.put("instance/preempted", "TRUE");
    assertEquals(MachineNotice.INTERRUPTION, provider.notice(query()));
    cloud.metadata.put("instance/preempted", "<html>");
    assertThrows(E2dException.class, () -> provider.notice(query()));
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    String id = listedBy(providerOf(List.of("10.0.0.1"))).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    cloud.instances.get(1).putAll(Map.of("labels", Map.of(), "status", "TERMINATED"));
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
    cloud.instances.get(1).put("status", "REPAIRING");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
    cloud.instances.remove(1);
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.api.fault = (request, usual) -> Told.of(404, "<html>");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
    assertEquals(Optional.empty(), provider.state(query(), "../" + id));
    assertEquals(Optional.empty(), provider.state(query(), "us-east1-" + id));
    assertEquals(Optional.empty(), provider.state(query(), id.replace("@own", "@other")));
  }
}
