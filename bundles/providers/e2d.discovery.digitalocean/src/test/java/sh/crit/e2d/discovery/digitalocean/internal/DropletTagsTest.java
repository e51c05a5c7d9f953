package sh.crit.e2d.discovery.digitalocean.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.contracts.discovery.DiscoveryContract;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.testkit.cloud.FakeDigitalOcean;

class DropletTagsTest extends DiscoveryContract {
  private final FakeDigitalOcean cloud;

  DropletTagsTest() throws IOException {
    cloud = new FakeDigitalOcean();
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  @Override
  protected DiscoveryProvider providerOf(List<String> hosts) {
    hosts.forEach(host -> cloud.add(host, "etcd"));
    cloud.add("10.9.9.9", "web");
    return provider(FakeDigitalOcean.TOKEN);
  }

  @Override
  protected DiscoveryProvider failing() {
    cloud.status = 503;
    return provider(FakeDigitalOcean.TOKEN);
  }

  @Override
  protected Optional<DiscoveryProvider> silent(String address) {
    return Optional.of(
        new DropletTags(
            Map.of(
                "E2D_DO_ACCESS_TOKEN",
                FakeDigitalOcean.TOKEN,
                DropletApi.API_URL,
                "http://" + address)));
  }

  @Override
  protected Map<String, String> matches() {
    return Map.of("etcd", "");
  }

  private DiscoveryProvider provider(String token) {
    return new DropletTags(Map.of("E2D_DO_ACCESS_TOKEN", token, DropletApi.API_URL, cloud.url()));
  }

  private E2dException refusal(DiscoveryProvider provider) {
    E2dException e = assertThrows(E2dException.class, () -> provider.discover(query()));
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
    assertFalse(e.getMessage().contains(FakeDigitalOcean.TOKEN), "no secret is told");
    return e;
  }

  @Test
  void readsThousandsInPages() throws Exception {
    for (int i = 0; i < 2_150; i++) {
      cloud.add("10.2." + i / 200 + "." + (i % 200 + 1), "etcd");
    }

    assertEquals(2_150, provider(FakeDigitalOcean.TOKEN).discover(query()).peers().size());
    assertEquals(11, cloud.asked.size());
  }

  @Test
  void requiresAllTagsAndReportsOtherDroplets() throws Exception {
    cloud.add("10.0.0.1", "etcd", "env:prod");
    cloud.add("10.0.0.2", "etcd", "env:test");
    cloud.add("10.0.0.3", "etcd", "env:prod").put("status", "off");
    cloud.add("10.0.0.4", "etcd", "ENV:Prod");
    DiscoveryProvider.Query query =
        new DiscoveryProvider.Query(
            Map.of("etcd", "", "env", "prod"), GOSSIP_PORT, Duration.ofSeconds(30));

    cloud.droplets.forEach(d -> d.put("tags", withProd(d)));
    DiscoveryProvider.Answer answer = provider(FakeDigitalOcean.TOKEN).discover(query);

    assertEquals(at("10.0.0.1", "10.0.0.4"), answer.peers());
    assertEquals(
        List.of(
            "droplet etcd-1 (3164495): it lacks the tag etcd",
            "droplet etcd-2 (3164496): its status is off"),
        answer.leftOut());
  }

  /** The request uses the first tag in order, so each droplet in the answer has it. */
  private static List<String> withProd(Map<String, Object> droplet) {
    List<?> tags = (List<?>) droplet.get("tags");
    return tags.contains("env:test") ? List.of("env:prod") : List.of("etcd", "env:prod");
  }

  @Test
  void prefersThePrivateAddress() throws Exception {
    cloud.add("10.0.0.1", "etcd");
    cloud
        .add("10.0.0.2", "etcd")
        .put(
            "networks",
            Map.of("v4", List.of(Map.of("ip_address", "203.0.113.7", "type", "public"))));
    cloud
        .add("10.0.0.3", "etcd")
        .put(
            "networks",
            Map.of(
                "v4",
                List.of(),
                "v6",
                List.of(Map.of("ip_address", "2001:db8::7", "type", "public"))));
    cloud.add("10.0.0.4", "etcd").put("networks", Map.of("v4", List.of(), "v6", List.of()));

    DiscoveryProvider.Answer answer = provider(FakeDigitalOcean.TOKEN).discover(query());

    assertEquals(at("10.0.0.1", "203.0.113.7", "2001:db8::7"), answer.peers());
    assertEquals(List.of("droplet etcd-3 (3164497): it has no address"), answer.leftOut());
  }

  @Test
  void aMissingTokenIsNamed() {
    E2dException e = refusal(new DropletTags(Map.of()));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().contains("set one of E2D_DO_ACCESS_TOKEN, "), e.getMessage());
  }

  @Test
  void aRejectedTokenIsNotShown() {
    E2dException e = refusal(provider("dop_v1_expired"));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().contains("Unable to authenticate you"), e.getMessage());
    assertFalse(e.getMessage().contains("dop_v1_expired"), e.getMessage());
  }

  @Test
  void aTokenInTheServersAnswerIsNotShown() {
    cloud.status = 401;
    cloud.body = "{\"message\": \"no such token: " + FakeDigitalOcean.TOKEN + "\"}";

    String message = refusal(provider(FakeDigitalOcean.TOKEN)).getMessage();

    assertTrue(message.contains("(401, no such token: …)"), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"DIGITALOCEAN_ACCESS_TOKEN", "ACCESS_TOKEN"})
  void acceptsTheTokenOfOtherTools(String variable) throws Exception {
    cloud.add("10.0.0.1", "etcd");
    DiscoveryProvider provider =
        new DropletTags(Map.of(variable, FakeDigitalOcean.TOKEN, DropletApi.API_URL, cloud.url()));

    assertEquals(at("10.0.0.1"), provider.discover(query()).peers());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "429 | {\"id\":\"too_many_requests\",\"message\":\"API rate limit exceeded.\"} |"
            + " REFUSED_FOR_NOW | too many requests (429, API rate limit exceeded.)",
        "403 | {\"id\":\"forbidden\",\"message\":\"no access\"} | BAD_CONFIGURATION |"
            + " needs the scopes droplet:read, tag:read and vpc:read",
        "500 | <html>oops | UNREACHABLE | failed (500)",
        "302 | '' | UNREACHABLE | failed (302)",
        "200 | {\"droplets\": [{\"id\": 1, | UNREACHABLE | invalid list of droplets",
        "200 | {\"droplets\": [null], \"meta\": {\"total\": 1}} | UNREACHABLE | incomplete list",
        "200 | {\"droplets\": []} | UNREACHABLE | incomplete list",
        "200 | {\"droplets\": [{}], \"meta\": {\"total\": 1}} | UNREACHABLE | incomplete list",
        "200 | {\"droplets\": [{\"id\": 1, \"status\": \"active\", \"tags\": [\"etcd\"]}],"
            + " \"meta\": {\"total\": 1}} | UNREACHABLE | incomplete list",
        "200 | {\"droplets\": [], \"meta\": {\"total\": 3}} | UNREACHABLE | sent 0 of 3 droplets",
        "200 | <html><body>Log in</body></html> | UNREACHABLE | invalid list of droplets",
        "200 | {\"droplets\": {\"id\": 1}} | UNREACHABLE | invalid list of droplets",
        "200 | [] | UNREACHABLE | invalid list of droplets",
        "200 | {} | UNREACHABLE | incomplete list",
      })
  void reportsErrorsOfTheApiWithARemedy(int status, String body, ErrorCode code, String part) {
    cloud.status = status;
    cloud.body = body;

    E2dException e = refusal(provider(FakeDigitalOcean.TOKEN));

    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(part), e.getMessage());
  }

  /**
   * The last page has one droplet too few, because a droplet on the first page was deleted
   * meanwhile.
   */
  @Test
  void detectsAListThatChangesBetweenTwoPages() {
    for (int i = 0; i < 250; i++) {
      cloud.add("10.2." + i / 200 + "." + (i % 200 + 1), "etcd");
    }
    cloud.afterPage = number -> cloud.droplets.remove(0);

    E2dException e = refusal(provider(FakeDigitalOcean.TOKEN));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
    assertTrue(e.getMessage().contains("changed its list"), e.getMessage());
  }

  @Test
  void aFailureOnALaterPageFailsTheWholeAnswer() {
    for (int i = 0; i < 450; i++) {
      cloud.add("10.2." + i / 200 + "." + (i % 200 + 1), "etcd");
    }
    cloud.afterPage =
        number -> {
          cloud.status = number == 2 ? 500 : 200;
        };

    assertEquals(ErrorCode.UNREACHABLE, refusal(provider(FakeDigitalOcean.TOKEN)).code());
    assertEquals(3, cloud.asked.size());
  }

  @Test
  void aPageWithoutItsLinksIsNotTheLast() {
    cloud.add("10.0.0.1", "etcd");
    cloud.body =
        "{\"droplets\": [{\"id\": 1, \"status\": \"active\", \"tags\": [\"etcd\"],"
            + " \"networks\": {}}], \"meta\": {\"total\": 2}}";

    assertTrue(refusal(provider(FakeDigitalOcean.TOKEN)).getMessage().contains("sent 1 of 2"));
  }

  @Test
  void aTruncatedAnswerIsAFailure() {
    cloud.add("10.0.0.1", "etcd");
    cloud.cutOff = true;

    assertEquals(ErrorCode.UNREACHABLE, refusal(provider(FakeDigitalOcean.TOKEN)).code());
  }

  @Test
  void anEndlessAnswerDoesNotFillTheHeap() {
    cloud.body = "{\"droplets\": [" + "{},".repeat(6_000_000);

    assertTrue(refusal(provider(FakeDigitalOcean.TOKEN)).getMessage().contains("larger than"));
  }

  /** The client's own message about the header would repeat it. */
  @ParameterizedTest
  @ValueSource(strings = {"dop_v1_a\nsecret", "dop_v1_a secret", "dop_v1_\u00e4secret"})
  void anInvalidTokenIsNotShown(String token) {
    E2dException e = refusal(provider(token));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertEquals("E2D_DO_ACCESS_TOKEN: does not contain a valid token", e.getMessage());
  }

  @Test
  void reportsTheTimeOfTheNextAttempt() {
    cloud.status = 429;
    cloud.headers.put("retry-after", "37");
    assertTrue(
        refusal(provider(FakeDigitalOcean.TOKEN)).getMessage().endsWith("try again in 37 s"));
    cloud.headers.clear();
    cloud.headers.put("ratelimit-reset", "1800000000");
    assertTrue(
        refusal(provider(FakeDigitalOcean.TOKEN)).getMessage().endsWith("2027-01-15T08:00:00Z"));
  }

  @Test
  void noSecretIsLoggedOrPrinted() throws Exception {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.addAppender(log);
    DiscoveryProvider provider = provider(FakeDigitalOcean.TOKEN);
    cloud.add("10.0.0.1", "etcd");
    try {
      provider.discover(query());
      cloud.status = 401;
      refusal(provider);
    } finally {
      root.detachAppender(log);
    }
    String secret = FakeDigitalOcean.TOKEN;
    log.list.forEach(e -> assertFalse(e.getFormattedMessage().contains(secret)));
    assertFalse(provider.toString().contains(secret));
  }

  /** The fake answers like a proxy that gets the full URL. */
  @Test
  void usesTheProxyOfTheEnvironment() throws Exception {
    cloud.add("10.0.0.1", "etcd");
    Map<String, String> environment =
        Map.of(
            "E2D_DO_ACCESS_TOKEN",
            FakeDigitalOcean.TOKEN,
            DropletApi.API_URL,
            "http://api.invalid",
            "http_proxy",
            cloud.url(),
            "NO_PROXY",
            "other.invalid, .internal");

    assertEquals(at("10.0.0.1"), new DropletTags(environment).discover(query()).peers());
  }

  @Test
  void aMissingServerIsUnreachable() {
    cloud.close();

    E2dException e = refusal(provider(FakeDigitalOcean.TOKEN));

    assertEquals(ErrorCode.UNREACHABLE, e.code());
    assertTrue(e.getMessage().contains("request failed: nothing answers there"), e.getMessage());
  }

  private DiscoveryProvider racing() {
    return new DropletTags(
        Map.of("E2D_DO_ACCESS_TOKEN", FakeDigitalOcean.TOKEN, DropletApi.API_URL, cloud.url()),
        racingClock());
  }

  @Test
  void describesDropletsInEveryState() throws Exception {
    List.of("new", "active", "off", "archive")
        .forEach(status -> cloud.add("10.0.0.1", "etcd").put("status", status));

    List<CloudMachine> machines = listedBy(racing());

    assertEquals(
        List.of(State.STARTING, State.RUNNING, State.STOPPED, State.STOPPED),
        machines.stream().map(CloudMachine::state).toList());
    assertEquals("nyc3", machines.get(0).zone());
  }

  @Test
  void onlyADestroyedDropletOfThisAccountIsGone() throws Exception {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    DiscoveryProvider provider = racing();
    String id = listedBy(provider).get(0).id();

    cloud.droplets.get(0).put("tags", List.of());
    assertFalse(callsGone(provider, id), "it has only lost its tag");
    cloud.droplets.remove(0);
    String usual = cloud.notFound;
    cloud.notFound = "<html>";
    assertFalse(callsGone(provider, id), "a proxy answers");
    cloud.notFound = usual;
    assertTrue(callsGone(provider, id));
    assertFalse(callsGone(provider, "x" + id));
    cloud.droplets.get(0).put("vpc_uuid", "of-another-account");
    assertFalse(callsGone(provider, id));
  }

  @Test
  void aTokenThatIsNotToldTheVpcHasProofToo() throws Exception {
    providerOf(List.of("10.0.0.1", "10.0.0.2"));
    cloud.droplets.forEach(droplet -> droplet.remove("vpc_uuid"));
    String id = listedBy(racing()).get(0).id();
    cloud.droplets.remove(0);

    assertTrue(id.matches("3164494@[0-9a-f]{12}"), id);
    assertTrue(callsGone(racing(), id));
  }

  @Test
  void looksUpAMachineThatDoesNotMatch() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.0.1"));
    String id = listedBy(provider).get(0).id();
    assertEquals(Optional.of(State.RUNNING), provider.state(query(), id));
    cloud.droplets.get(0).putAll(Map.of("tags", List.of(), "status", "off"));
    assertEquals(Optional.of(State.STOPPED), provider.state(query(), id));
    assertEquals(Optional.empty(), provider.state(query(), "../" + id));
    cloud.droplets.get(0).put("region", Map.of("slug", "fra1"));
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.droplets.remove(0);
    assertEquals(Optional.empty(), provider.state(query(), id));
    cloud.notFound = "<html>";
    assertThrows(E2dException.class, () -> provider.state(query(), id));
  }

  @ParameterizedTest
  @CsvSource({"droplet:read, tag:read", "tag:read, droplet:read"})
  void aMissingScopeIsNamed(String given, String missing) {
    cloud.tokens.put(FakeDigitalOcean.TOKEN, Set.of(given));

    E2dException e = refusal(providerOf(List.of("10.0.0.1")));

    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().contains(missing), e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "tags: [],"})
  void hiddenTagsAreNotAnEmptyList(String tags) {
    cloud.body =
        "{droplets: [{id: 1, status: active, " + tags + " networks: {}}], meta: {total: 1}}";

    assertTrue(refusal(racing()).getMessage().endsWith("needs the scope tag:read"));
  }

  @Test
  void doctorNamesTheScopeForTheVpc() throws Exception {
    DiscoveryProvider provider = providerOf(List.of("10.0.0.1"));
    assertEquals(List.of(), provider.examine(query(), ""));
    cloud.tokens.put(FakeDigitalOcean.TOKEN, Set.of("droplet:read", "tag:read"));
    assertTrue(provider.examine(query(), "").get(0).remedy().endsWith("vpc:read"));
  }

  @Test
  void aValueThatTheGoProgramIgnoredIsExplained() throws Exception {
    DiscoveryProvider.Query query =
        new DiscoveryProvider.Query(Map.of("etcd", "yes"), GOSSIP_PORT, Duration.ofSeconds(30));

    assertEquals(
        List.of(
            "all droplets: none has the tag etcd:yes; to match a key alone, set its value to ''"),
        providerOf(List.of("10.0.0.1")).discover(query).leftOut());
  }

  @Test
  void aBurstIsRefusedForAMinute() throws Exception {
    DiscoveryProvider provider = providerOf(List.of());
    cloud.nanos = () -> 0;
    for (int i = 0; i < FakeDigitalOcean.MINUTE_LIMIT; i++) {
      provider.discover(query());
    }
    assertTrue(refusal(provider).getMessage().endsWith("try again in 60 s"));
  }

  /** Droplet 1 is listed as 1@new, droplet 2 has lost its tag, and the token sees no others. */
  @ParameterizedTest
  @CsvSource({
    "3@old 4@old, ''",
    "1@old 2@old 3@old, 3@old",
    "1@old 3@foreign, ''",
    "3@new 4@foreign, 3@new",
    "3@new 3@old 4@old 4@older, 3@new 3@old 4@old 4@older",
    "x@new x@old 1 3@ 3@old, ''"
  })
  void anOldIdIsGoneOnlyIfADropletLinksItToThisTeam(String asked, String gone) throws Exception {
    cloud.add("10.0.0.1", "etcd").putAll(Map.of("id", 1, "vpc_uuid", "new"));
    cloud.add("10.0.0.2").put("id", 2);
    DiscoveryProvider provider = racing();
    Set<String> ids = Set.of(asked.split(" ", -1));

    assertEquals(1, provider.machines(query(), ids).orElseThrow().size());
    assertEquals(
        gone,
        provider.machines(query(), ids).orElseThrow().stream()
            .filter(machine -> machine.state() == State.GONE)
            .map(CloudMachine::id)
            .collect(Collectors.joining(" ")));
  }
}
