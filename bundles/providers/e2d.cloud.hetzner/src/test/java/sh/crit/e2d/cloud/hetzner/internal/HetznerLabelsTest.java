package sh.crit.e2d.cloud.hetzner.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

class HetznerLabelsTest extends DiscoveryContract {
  private final FakeHetzner cloud;
  private final AtomicLong now = new AtomicLong();

  HetznerLabelsTest() throws IOException {
    cloud = new FakeHetzner();
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    hosts.forEach(host -> cloud.add(host, "etcd=prod"));
    cloud.add("10.9.9.9", "etcd=test");
    return provider(FakeHetzner.TOKEN);
  }

  @Override
  protected DiscoveryProvider failing() {
    cloud.status = 503;
    return provider(FakeHetzner.TOKEN);
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    return Optional.of(
        new HetznerLabels(
            Map.of(
                HetznerLabels.TOKEN,
                FakeHetzner.TOKEN,
                HetznerLabels.ENDPOINT,
                "http://" + address),
            now::get));
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("selector", "etcd=prod");
  }

  private DiscoveryProvider provider(String token) {
    return new HetznerLabels(
        Map.of(HetznerLabels.TOKEN, token, HetznerLabels.ENDPOINT, cloud.url() + "/"), now::get);
  }

  private DiscoveryProvider.Answer ask(String... more) throws E2dException {
    Map<String, String> matches = new HashMap<>(matches());
    for (int i = 0; i < more.length; i += 2) {
      matches.put(more[i], more[i + 1]);
    }
    return provider(FakeHetzner.TOKEN)
        .discover(new DiscoveryProvider.Query(matches, GOSSIP_PORT, Duration.ofSeconds(30)));
  }

  private E2dException refusal(DiscoveryProvider provider) {
    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
    assertFalse(e.getMessage().contains(FakeHetzner.TOKEN), "no secret is told");
    return e;
  }

  @Test
  void thousandsComeInPages() throws Exception {
    for (int i = 0; i < 2_130; i++) {
      cloud.add("10.2." + i / 200 + "." + (i % 200 + 1), "etcd=prod");
    }

    assertEquals(2_130, ask().peers().size());
    assertEquals(43, cloud.asked.size());
  }

  @Test
  void aListThatChangesBetweenTwoPagesIsNoAnswer() {
    for (int i = 0; i < 120; i++) {
      cloud.add("10.2.0." + (i + 1), "etcd=prod");
    }
    cloud.before =
        () -> {
          if (cloud.asked.size() == 2) {
            cloud.servers.remove(0);
          }
        };

    E2dException e = refusal(provider(FakeHetzner.TOKEN));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
    assertTrue(e.getMessage().contains("changed its list"), e.getMessage());
  }

  @Test
  void skipsAndReportsServersThatAreOffOrHaveNoPrivateAddress() throws Exception {
    cloud.add("10.0.0.1", "etcd=prod");
    cloud.add("10.0.0.2", "etcd=prod").put("status", "off");
    cloud.add("10.0.0.3", "etcd=prod").put("private_net", List.of());
    cloud.add("10.0.0.4", "etcd=prod").put("private_net", null);

    DiscoveryProvider.Answer answer = ask();

    assertEquals(at("10.0.0.1"), answer.peers());
    assertEquals(
        List.of(
            "server etcd-1 (4712): its status is off",
            "server etcd-2 (4713): it has no private address",
            "server etcd-3 (4714): it has no private address"),
        answer.leftOut());
  }

  @Test
  void aServerThatMayRunIsAPeer() throws Exception {
    cloud.add("10.0.0.1", "etcd=prod").put("status", "migrating");
    cloud.add("10.0.0.2", "etcd=prod").put("status", "unknown");
    cloud.add("10.0.0.3", "etcd=prod").put("status", "deleting");

    assertEquals(at("10.0.0.1", "10.0.0.2"), ask().peers());
  }

  @Test
  void restsAfterTheRateLimitWasReached() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.0.1"));
    cloud.nanos = now::get;
    for (int i = 0; i < FakeHetzner.HOURLY_LIMIT; i++) {
      assertTrue(cloud.admit(new Headers()));
    }
    refusal(provider);

    assertEquals(ErrorCode.REFUSED_FOR_NOW, refusal(provider).code());
    assertEquals(1, cloud.asked.size());
    now.addAndGet(Duration.ofSeconds(30).toNanos());
    assertEquals(at("10.0.0.1"), provider.discover(query()).peers());
  }

  @Test
  void aPublicAddressIsTakenWhereItIsAskedFor() throws Exception {
    cloud.add("10.0.0.1", "etcd=prod");
    cloud.add("10.0.0.2", "etcd=prod").put("public_net", new HashMap<>());

    DiscoveryProvider.Answer answer = ask("address", "public");

    assertEquals(at("203.0.113.1"), answer.peers());
    assertEquals(List.of("server etcd-1 (4712): it has no public address"), answer.leftOut());
    E2dException e = assertThrows(E2dException.class, () -> ask("address", "any"));
    assertEquals(
        "discovery.matches.address: is 'any'; it can be private or public", e.getMessage());
  }

  @Test
  void ofSeveralNetworksTheOneThatIsNamedCounts() throws Exception {
    cloud
        .add("10.0.0.1", "etcd=prod")
        .put(
            "private_net", List.of(FakeHetzner.net(1, "10.0.0.1"), FakeHetzner.net(2, "10.7.0.1")));

    assertEquals(at("10.0.0.1"), ask().peers());
    assertEquals(at("10.7.0.1"), ask("network", "2").peers());
    assertEquals(List.of(), ask("network", "3").peers());
    E2dException e = assertThrows(E2dException.class, () -> ask("network", "backend"));
    assertTrue(e.getMessage().contains("must be the network's ID"), e.getMessage());
  }

  @Test
  void theSelectorGoesToTheCloudAsItIs() throws Exception {
    ask("selector", "a b=ä&c");

    assertTrue(
        cloud.asked.get(0).endsWith("&label_selector=a%20b%3D%C3%A4%26c"), cloud.asked.get(0));
    E2dException e = assertThrows(E2dException.class, () -> ask("selector", " "));
    assertTrue(e.getMessage().startsWith("discovery.matches.selector: is missing"), e.getMessage());
  }

  @Test
  void aMissingTokenAndOneThatIsNotTakenAreNamedAndNotShown() {
    E2dException none =
        refusal(new HetznerLabels(Map.of(HetznerLabels.ENDPOINT, cloud.url()), now::get));
    E2dException expired = refusal(provider("expiredToken"));
    E2dException broken = refusal(provider("two\nlines"));

    assertEquals("HCLOUD_TOKEN: is not set; it must contain a token", none.getMessage());
    assertTrue(expired.getMessage().contains("unauthorized"), expired.getMessage());
    assertFalse(expired.getMessage().contains("expiredToken"), expired.getMessage());
    assertFalse(broken.getMessage().contains("two"), broken.getMessage());
    List.of(none, expired, broken)
        .forEach(e -> assertEquals(ErrorCode.BAD_CONFIGURATION, e.code(), e.getMessage()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "429 | {\"error\":{\"code\":\"rate_limit_exceeded\",\"message\":\"limit reached\"}} |"
            + " REFUSED_FOR_NOW | (429, rate_limit_exceeded: limit reached)",
        "403 | {\"error\":{\"code\":\"forbidden\",\"message\":\"no\"}} | BAD_CONFIGURATION | forbidden: no",
        "400 | {\"error\":{\"code\":\"invalid_input\",\"message\":\"bad selector\"}} |"
            + " BAD_CONFIGURATION | invalid_input: bad selector",
        "500 | <html>oops | UNREACHABLE | failed (500)",
        "302 | '' | UNREACHABLE | failed (302)",
        "200 | {\"servers\": [{\"id\": 1, | UNREACHABLE | an invalid answer",
        "200 | {\"servers\": []} | UNREACHABLE | an invalid answer",
        "200 | {\"servers\": [null], \"meta\":{\"pagination\":{}}} | UNREACHABLE | an invalid answer",
        "200 | {\"servers\": {}, \"meta\":{\"pagination\":{}}} | UNREACHABLE | an invalid answer",
        "200 | {\"servers\": [], \"meta\":{\"pagination\":{\"next_page\":1}}} | UNREACHABLE |"
            + " changed its list",
        "200 | [] | UNREACHABLE | an invalid answer",
      })
  void reportsErrorsOfTheApiWithARemedy(int status, String body, ErrorCode code, String part) {
    cloud.status = status;
    cloud.body = body;

    E2dException e = refusal(provider(FakeHetzner.TOKEN));

    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(part), e.getMessage());
  }

  @Test
  void aServerThatIsNotThereIsUnreachable() {
    cloud.close();

    E2dException e = refusal(provider(FakeHetzner.TOKEN));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
    assertTrue(e.getMessage().contains("/v1/servers: request failed"), e.getMessage());
  }

  private DiscoveryProvider racing() {
    return new HetznerLabels(
        Map.of(HetznerLabels.TOKEN, FakeHetzner.TOKEN, HetznerLabels.ENDPOINT, cloud.url()),
        racingClock());
  }

  @Test
  void describesServersInEveryState() throws Exception {
    List.of("initializing", "running", "deleting", "off", "unknown")
        .forEach(status -> cloud.add("10.0.0.1", "etcd=prod").put("status", status));

    List<CloudMachine> machines = listedBy(racing());

    assertEquals(
        List.of(State.STARTING, State.RUNNING, State.TERMINATING, State.STOPPED, State.STOPPED),
        machines.stream().map(CloudMachine::state).toList());
    assertEquals("fsn1", machines.get(0).zone());
  }

  @Test
  void onlyADeletedServerOfThisProjectIsGone() throws Exception {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    DiscoveryProvider provider = racing();
    String id = listedBy(provider).get(0).id();

    cloud.servers.get(0).put("labels", Map.of());
    assertFalse(callsGone(provider, id), "it has only lost its label");
    cloud.servers.remove(0);
    String usual = cloud.notFound;
    cloud.notFound = "<html>";
    assertFalse(callsGone(provider, id), "a proxy answers");
    cloud.notFound = usual;
    assertTrue(callsGone(provider, id));
    assertFalse(callsGone(provider, "x" + id));
    cloud.servers.get(0).put("private_net", List.of(FakeHetzner.net(7, "10.0.0.2")));
    assertFalse(callsGone(provider, id), "this may be another project");
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.0.1"));
    String id = listedBy(provider).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    cloud.servers.get(0).putAll(Map.of("labels", Map.of(), "status", "off"));
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
    assertEquals(Optional.empty(), provider.state(query(), "../" + id));
    cloud.servers.get(0).put("status", "unknown");
    assertThrows(E2dException.class, () -> provider.state(query(), id));
    cloud.servers.get(0).put("location", Map.of("name", "ash", "network_zone", "us-east"));
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.servers.remove(0);
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.notFound = "<html>";
    assertThrows(E2dException.class, () -> provider.state(query(), id));
  }

  @Test
  void aListThatIsCutShortIsNeverComplete() throws Exception {
    for (int i = 0; i < 120; i++) {
      cloud.add("10.2.0." + (i + 1), "etcd=prod");
    }
    cloud.paging = pagination -> pagination.remove("next_page");
    refusal(racing());
    cloud.paging = Map::clear;
    assertEquals(120, ask().peers().size());
    cloud.paging =
        pagination -> {
          pagination.remove("total_entries");
          pagination.replace("next_page", 2, 3);
        };
    refusal(racing());
    cloud.paging = pagination -> {};
    cloud.servers.set(50, cloud.servers.get(49));
    refusal(racing());
  }
}
