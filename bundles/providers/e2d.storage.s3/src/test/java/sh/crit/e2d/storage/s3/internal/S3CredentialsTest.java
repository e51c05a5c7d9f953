package sh.crit.e2d.storage.s3.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.Store;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Every source of credentials is used, and its failure is reported. */
class S3CredentialsTest {
  private static final String S3 = "s3://bucket/a";
  private static final String SPACES = "https://fra1.digitaloceanspaces.com/bucket/a";
  private static final String ROLE = "arn:aws:iam::123456789012:role/backup";
  private static final Map<String, String> KEYS =
      Map.of("E2D_AWS_ACCESS_KEY", "AKOURS", "E2D_AWS_SECRET_KEY", Cloud.SECRET);

  @TempDir Path dir;
  private final Map<String, String> before = new TreeMap<>();
  private Cloud cloud;

  @BeforeEach
  void start() throws IOException {
    cloud = new Cloud();
    // Only the fake is called, and nothing of this machine's environment is used.
    property("aws.sharedCredentialsFile", dir.resolve("none").toString());
    property("aws.configFile", dir.resolve("none").toString());
    property("aws.ec2MetadataServiceEndpoint", cloud.url());
    property("aws.ec2MetadataServiceTimeout", "30");
    property("aws.endpointUrlSts", cloud.url());
  }

  @AfterEach
  void stop() {
    cloud.close();
    before.forEach((key, value) -> {
      if (value.isEmpty()) {
        System.clearProperty(key);
      } else {
        System.setProperty(key, value);
      }
    });
  }

  /** The SDK reads a property instead of the environment variable. */
  private void property(String key, String value) {
    String previous = System.setProperty(key, value);
    before.putIfAbsent(key, previous == null ? "" : previous);
  }

  private S3Settings settings() throws E2dException {
    return S3Settings.of("", cloud.url(), true).withSpaces(cloud.url());
  }

  private String asked(String url, S3Settings settings, Map<String, String> environment)
      throws E2dException {
    try (S3Store store =
        S3Store.open(
            Location.parse(url),
            settings,
            environment,
            new S3Connection(new Proxies(Map.of())),
            Clock.systemUTC())) {
      assertTrue(store.find("a").isEmpty());
    }
    assertEquals(1, cloud.asked.stream().distinct().count(), cloud.asked.toString());
    return cloud.asked.get(0);
  }

  private E2dException refused(S3Settings settings, Map<String, String> environment)
      throws E2dException {
    try (S3Store store =
        S3Store.open(
            Location.parse(S3),
            settings,
            environment,
            new S3Connection(new Proxies(Map.of())),
            Clock.systemUTC())) {
      E2dException e = assertThrows(E2dException.class, () -> store.find("a"));
      assertTrue(e.getMessage().startsWith("s3://bucket/a: "), e.getMessage());
      assertFalse(e.toString().contains(Cloud.SECRET), e.toString());
      assertEquals(List.of(), cloud.asked);
      return e;
    }
  }

  private static void assertSays(ErrorCode code, String words, E2dException e) {
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Test
  void ownVariablesComeFirst() throws Exception {
    property("aws.accessKeyId", "AKAMAZON");
    property("aws.secretAccessKey", Cloud.SECRET);

    assertEquals("AKOURS us-east-1", asked(S3, settings(), KEYS));
  }

  @Test
  void spacesHasItsOwnCredentials() throws Exception {
    assertEquals(
        "DOKEY us-east-1",
        asked(
            SPACES,
            settings().withRole(ROLE, ""),
            Map.of("E2D_DO_SPACES_KEY", "DOKEY", "E2D_DO_SPACES_SECRET", Cloud.SECRET)));
    assertEquals(List.of(), cloud.stsRequests, "Amazon's roles do not apply there");
  }

  @Test
  void amazonsVariablesWithASession() throws Exception {
    property("aws.accessKeyId", "AKAMAZON");
    property("aws.secretAccessKey", Cloud.SECRET);
    property("aws.sessionToken", "the-token");

    assertEquals("AKAMAZON us-east-1 the-token", asked(S3, settings(), Map.of()));
  }

  @Test
  void aProfile() throws Exception {
    Path file = dir.resolve("credentials");
    Files.writeString(
        file,
        "[backup]\naws_access_key_id = AKPROFILE\naws_secret_access_key = " + Cloud.SECRET + "\n");
    property("aws.sharedCredentialsFile", file.toString());
    property("aws.profile", "backup");

    assertEquals("AKPROFILE us-east-1", asked(S3, settings(), Map.of()));
  }

  @Test
  void aWebIdentity() throws Exception {
    property(
        "aws.webIdentityTokenFile",
        Files.writeString(dir.resolve("token"), "the-web-token").toString());
    property("aws.roleArn", ROLE);
    property("aws.region", "eu-west-3");

    assertEquals(
        "AKAssumeRoleWithWebIdentity eu-west-3 token-of-sts", asked(S3, settings(), Map.of()));
    assertTrue(cloud.stsRequests.get(0).contains("WebIdentityToken=the-web-token"));
  }

  @Test
  void theRoleOfTheContainer() throws Exception {
    property("aws.containerCredentialsFullUri", cloud.url() + "/container");

    assertEquals("AKCONTAINER us-east-1 token-of-AKCONTAINER", asked(S3, settings(), Map.of()));
  }

  /** The machine's region also applies if no server is configured. */
  @Test
  void theRoleOfTheMachine() throws Exception {
    property("aws.endpointUrlS3", cloud.url());

    assertEquals(
        "AKMACHINE eu-north-1 token-of-AKMACHINE",
        asked(S3, S3Settings.of("", "", true), Map.of()));
  }

  @Test
  void takesNeitherRoleNorRegionFromMetadataThatIsSwitchedOff() throws Exception {
    property("aws.endpointUrlS3", cloud.url());
    property("aws.disableEc2Metadata", "true");
    S3Settings settings = S3Settings.of("", "", true);
    assertTrue(refused(settings, Map.of()).getMessage().contains("set AWS_ACCESS_KEY_ID"));
    assertEquals("AKOURS us-east-1", asked(S3, settings, KEYS));
  }

  @Test
  void aConfiguredRole() throws Exception {
    assertEquals(
        "AKAssumeRole eu-west-2 token-of-sts",
        asked(S3, S3Settings.of("eu-west-2", cloud.url(), true).withRole(ROLE, "node-1"), KEYS));
    assertEquals(1, cloud.stsRequests.size());
    assertTrue(cloud.stsRequests.get(0).contains("role%2Fbackup"), cloud.stsRequests.toString());
    assertTrue(cloud.stsRequests.get(0).contains("RoleSessionName=node-1"));
  }

  /** Each chunk of changes opens the store again, every few seconds. */
  @Test
  void aRoleIsAssumedOnceForAllStores() throws Exception {
    property("aws.accessKeyId", "AKAMAZON");
    property("aws.secretAccessKey", Cloud.SECRET);
    S3Storage storage = new S3Storage(settings().withRole(ROLE, ""));

    for (int i = 0; i < 3; i++) {
      try (Store store = storage.open(S3)) {
        assertTrue(store.find("a").isEmpty());
      }
    }

    assertEquals(1, cloud.stsRequests.size());
  }

  @Test
  void theMachineIsAskedOnceForAllStores() throws Exception {
    S3Storage storage = new S3Storage(settings());

    for (int i = 0; i < 3; i++) {
      try (Store store = storage.open(S3)) {
        assertTrue(store.find("a").isEmpty());
      }
    }

    assertEquals(1, cloud.machineSessions.get());
  }

  @Test
  void theRegionIsSoughtOnceForAllStoresAndAgainAfterAGuessHasFailed() throws Exception {
    property("aws.endpointUrlS3", cloud.url());
    S3Storage storage = new S3Storage(S3Settings.of("", "", true));
    cloud.knowsRegion = false;
    cloud.unknownKey = "AKMACHINE";
    try (Store store = storage.open(S3)) {
      assertThrows(E2dException.class, () -> store.find("a"));
    }
    cloud.knowsRegion = true;
    cloud.unknownKey = "none";
    cloud.regionRequests.set(0);

    for (int i = 0; i < 3; i++) {
      try (Store store = storage.open(S3)) {
        assertTrue(store.find("a").isEmpty());
      }
    }

    assertEquals(1, cloud.regionRequests.get());
    assertTrue(cloud.asked.get(cloud.asked.size() - 1).contains("eu-north-1"));
  }

  @Test
  void aUrlWithSettingsTakesNoneOfTheConfiguredOnes() throws Exception {
    Path file = dir.resolve("credentials");
    property("aws.sharedCredentialsFile", file.toString());
    S3Storage storage = new S3Storage(settings().withRole(ROLE, ""));
    try (Cloud other = new Cloud();
        Store store =
            storage.open(S3 + "?endpoint=" + other.url() + "&pathStyle=true&profile=far")) {
      E2dException e = assertThrows(E2dException.class, () -> store.find("a"));
      assertSays(ErrorCode.STORAGE_UNUSABLE, "the profile 'far' has none", e);
      Files.writeString(file, "[far]\naws_access_key_id = AKFAR\naws_secret_access_key = x\n");

      assertTrue(store.find("a").isEmpty());

      assertEquals(List.of("AKFAR us-east-1"), other.asked.stream().distinct().toList());
      assertEquals(List.of(), cloud.asked);
      assertEquals(List.of(), cloud.stsRequests);
    }
  }

  @Test
  void aServerThatHangsDoesNotDelayAnotherWithOtherCredentials() throws Exception {
    String profile = "[far]\naws_access_key_id = AKFAR\naws_secret_access_key = x\n";
    Path file = Files.writeString(dir.resolve("credentials"), profile);
    property("aws.sharedCredentialsFile", file.toString());
    property("aws.accessKeyId", "AKNEAR");
    property("aws.secretAccessKey", Cloud.SECRET);
    S3Storage storage = new S3Storage(settings());
    int hanging = 20;
    try (Cloud other = new Cloud();
        FaultyLine line = new FaultyLine(URI.create(other.url()).getPort());
        ExecutorService threads = Executors.newCachedThreadPool();
        Store far =
            storage.open(
                S3 + "?pathStyle=true&profile=far&endpoint=" + S3Server.endpoint(line.port()));
        Store near = storage.open(S3)) {
      assertTrue(far.find("a").isEmpty());
      line.hangs = true;
      List<Future<?>> waiting =
          Stream.<Future<?>>generate(() -> threads.submit(() -> far.find("a")))
              .limit(hanging)
              .toList();
      await().atMost(Duration.ofSeconds(30)).until(() -> line.faults.get() == hanging);

      assertTrue(near.find("a").isEmpty());

      assertTrue(waiting.stream().noneMatch(Future::isDone));
      assertEquals(List.of("AKNEAR us-east-1"), cloud.asked.stream().distinct().toList());
      assertEquals(List.of("AKFAR us-east-1"), other.asked.stream().distinct().toList());
      threads.shutdownNow();
    }
  }

  @Test
  void aWrongSettingInAUrlIsRefusedWithoutItsValue() throws Exception {
    S3Storage storage = new S3Storage(settings());
    for (String query : List.of("secretKey=hush", "pathStyle=hush", "region=aa&region=hush")) {
      E2dException e = assertThrows(E2dException.class, () -> storage.open(S3 + "?" + query));
      assertSays(ErrorCode.BAD_CONFIGURATION, "the URL has", e);
      assertFalse(e.toString().contains("hush"), e.toString());
    }
  }

  @Test
  void aMissingObjectCostsOneRequestOfItsOwnStore() throws Exception {
    S3Storage storage = new S3Storage(settings());
    AtomicInteger first = new AtomicInteger();
    AtomicInteger second = new AtomicInteger();
    try (Store one = storage.open(S3);
        Store other = storage.open(S3)) {
      one.countRequests(first::incrementAndGet);
      other.countRequests(second::incrementAndGet);

      assertTrue(one.find("a").isEmpty());
      assertTrue(other.find("b").isEmpty());
    }
    assertEquals(List.of(2, 1), List.of(first.get(), second.get()), "the first tries the bucket");
  }

  /** Another program renews the file; refused credentials are searched for again. */
  @Test
  void credentialsThatAreRefusedAreForgotten() throws Exception {
    property("aws.accessKeyId", "AKOLD");
    property("aws.secretAccessKey", Cloud.SECRET);
    cloud.unknownKey = "AKOLD";
    S3Storage storage = new S3Storage(settings().withRole("", ""));
    try (Store store = storage.open(S3)) {
      E2dException e = assertThrows(E2dException.class, () -> store.find("a"));
      assertSays(ErrorCode.STORAGE_UNUSABLE, "E2D_AWS_ACCESS_KEY takes precedence", e);
      System.clearProperty("aws.accessKeyId");
      System.clearProperty("aws.secretAccessKey");

      assertTrue(store.find("a").isEmpty());
    }
    assertTrue(cloud.asked.get(cloud.asked.size() - 1).startsWith("AKMACHINE"));
  }

  /** Both operations need each other's locks, in opposite order. */
  @Test
  void aSessionCanBeRenewedWhileAnotherStoreForgetsIt() throws Exception {
    property("aws.accessKeyId", "AKAMAZON");
    property("aws.secretAccessKey", Cloud.SECRET);
    S3Connection shared = new S3Connection(new Proxies(Map.of()));
    Thread forgetting = new Thread(shared::forgetCredentials);

    synchronized (shared.lease()) {
      forgetting.start();
      while (forgetting.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
      assertEquals(
          "AKAMAZON",
          CompletableFuture.supplyAsync(shared::ofEnvironment, Thread.ofPlatform().daemon()::start)
              .get(20, TimeUnit.SECONDS)
              .accessKeyId());
    }
    forgetting.join();
  }

  @Test
  void findsCredentialsInAnotherSource() throws Exception {
    property("aws.accessKeyId", "AKAMAZON");
    property("aws.secretAccessKey", Cloud.SECRET);
    S3Connection shared = new S3Connection(new Proxies(Map.of()));
    assertEquals("AKAMAZON", shared.ofEnvironment().accessKeyId());
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");

    assertThrows(SdkClientException.class, shared::ofEnvironment);

    assertEquals("AKMACHINE", shared.ofEnvironment().accessKeyId());
  }

  /** A session's ARN omits the path of its role. */
  @Test
  void aRoleWithAPathIsAssumedByItsFullArn() throws Exception {
    property("aws.roleArn", "arn:aws:iam::123456789012:role/teams/db/the-role");

    asked(S3, settings().withRole("", "node-1"), Map.of());

    assertTrue(
        cloud.stsRequests.get(1).contains("role%2Fteams%2Fdb%2Fthe-role"),
        cloud.stsRequests.toString());
  }

  @Test
  void theMachinesRoleWithASessionName() throws Exception {
    assertEquals(
        "AKAssumeRole us-east-1 token-of-sts",
        asked(S3, settings().withRole("", "node-1"), Map.of()));
    assertTrue(cloud.stsRequests.get(1).contains("role%2Fthe-role"), cloud.stsRequests.toString());
    assertTrue(cloud.stsRequests.get(1).contains("RoleSessionName=node-1"));
  }

  @Test
  void aRefusedRoleIsNamed() throws Exception {
    cloud.stsRefusal = "AccessDenied";
    assertSays(
        ErrorCode.STORAGE_UNUSABLE,
        "no credentials; role " + ROLE + " cannot be assumed (HTTP 403 AccessDenied); correct",
        refused(settings().withRole(ROLE, ""), KEYS));
  }

  @Test
  void credentialsThatStsRefusesAreNotBlamedOnTheRole() throws Exception {
    cloud.stsRefusal = "InvalidClientTokenId";
    assertSays(
        ErrorCode.STORAGE_UNUSABLE,
        "the credentials are not valid",
        refused(settings().withRole(ROLE, ""), KEYS));
    cloud.stsRefusal = "ExpiredToken";
    assertSays(
        ErrorCode.STORAGE_UNUSABLE,
        "the session token is no longer valid",
        refused(settings().withRole(ROLE, ""), KEYS));
  }

  @Test
  void anUnreachableStsIsNamed() throws Exception {
    try (Cloud gone = new Cloud()) {
      property("aws.endpointUrlSts", gone.url());
    }
    assertSays(
        ErrorCode.UNREACHABLE,
        "Amazon's STS, which provides the credentials, cannot be reached: ",
        refused(settings().withRole(ROLE, ""), KEYS));
  }

  @Test
  void aMachineWithoutARoleHasNoCredentials() throws Exception {
    cloud.machineRole = false;
    assertSays(
        ErrorCode.STORAGE_UNUSABLE,
        "no credentials; give this machine a role, or set AWS_ACCESS_KEY_ID",
        refused(settings(), Map.of()));
    assertSays(
        ErrorCode.STORAGE_UNUSABLE,
        "no credentials; give this machine a role, or set AWS_ACCESS_KEY_ID",
        refused(settings().withRole(ROLE, ""), Map.of()));
  }

  /** No log level may reveal secrets, including the SDK's messages. */
  @Test
  void noSecretIsLogged() throws Exception {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level level = root.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.addAppender(log);
    root.setLevel(Level.DEBUG);
    try {
      asked(S3, settings().withRole(ROLE, "me"), KEYS);
      cloud.asked.clear();
      cloud.stsRefusal = "AccessDenied";
      refused(settings().withRole(ROLE, "me"), KEYS);
    } finally {
      root.setLevel(level);
      root.detachAppender(log);
    }
    assertTrue(log.list.size() > 10);
    for (ILoggingEvent event : log.list) {
      assertFalse(event.getFormattedMessage().contains(Cloud.SECRET), event.getFormattedMessage());
    }
    assertFalse(settings().withRole(ROLE, "me").toString().contains(Cloud.SECRET));
  }
}
