package sh.crit.e2d.cloud.openstack.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;
import sh.crit.e2d.testkit.net.TestPki;

class KeystoneTest {
  private static final String SECRET = FakeOpenStack.SECRET;

  @TempDir Path dir;
  private final HttpApi http = new HttpApi("test");
  private final Map<String, String> environment = new HashMap<>();
  private FakeOpenStack cloud;

  @BeforeEach
  void start() throws IOException {
    cloud = new FakeOpenStack();
    environment.putAll(cloud.environment());
  }

  @AfterEach
  void end() {
    http.close();
    cloud.close();
  }

  private int status(Keystone keystone) throws E2dException {
    Keystone.Sender once = request -> http.ask(request, Duration.ofSeconds(30));
    return keystone
        .send(http, once, "compute", "/servers/detail", HttpRequest.Builder::GET)
        .status();
  }

  private int status() throws E2dException {
    return status(new Keystone(environment));
  }

  private void assertRefused(ErrorCode code, String part) {
    E2dException e = assertThrows(E2dException.class, this::status);
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(part), e.getMessage());
    assertFalse(e.getMessage().contains(SECRET), e.getMessage());
  }

  private void assertLogin(String expected) {
    assertEquals(
        JsonParser.parseString("{auth:" + expected.replace("$", "'" + SECRET + "'") + "}"),
        JsonParser.parseString(cloud.logins.get(cloud.logins.size() - 1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "APPLICATION_CREDENTIAL_ID=a APPLICATION_CREDENTIAL_SECRET=$ PROJECT_NAME=p"
            + " | {identity:{methods:[application_credential],application_credential:{id:a,secret:$}}}",
        "APPLICATION_CREDENTIAL_NAME=a APPLICATION_CREDENTIAL_SECRET=$ USER_ID=u"
            + " | {identity:{methods:[application_credential],"
            + "application_credential:{name:a,secret:$,user:{id:u}}}}",
        "USERNAME=u PASSWORD=$ USER_DOMAIN_NAME=d TENANT_NAME=p"
            + " | {identity:{methods:[password],password:{user:{name:u,domain:{name:d},password:$}}},"
            + "scope:{project:{name:p,domain:{id:default}}}}",
        "USER_ID=u PASSWORD=$ PROJECT_ID=p PROJECT_NAME=q"
            + " | {identity:{methods:[password],password:{user:{id:u,password:$}}},"
            + "scope:{project:{id:p}}}",
      })
  void logsInAsOpenStacksClientsDo(String variables, String login) throws Exception {
    environment.clear();
    environment.put("OS_AUTH_URL", cloud.api.url() + "/identity/v3/");
    for (String each : variables.replace("$", SECRET).split(" ", -1)) {
      environment.put("OS_" + each.split("=", 2)[0], each.split("=", 2)[1]);
    }

    assertEquals(200, status());
    assertLogin(login);
  }

  @Test
  void lineBreaksAfterVariablesAndAMarkBeforeTheAuthorityAreIgnored() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("api", TestPki.Form.PKCS8_EC);
    cloud.close();
    cloud = new FakeOpenStack(pki.cert("api"), pki.key("api"));
    Path ca = Files.writeString(dir.resolve("saved.pem"), "\uFEFF" + Files.readString(pki.caCert));
    environment.putAll(cloud.environment());
    environment.put("OS_CACERT", ca.toString());
    environment.replaceAll((name, value) -> value + "\r\n");

    assertEquals(200, status());
    assertLogin(
        "{identity:{methods:[application_credential],application_credential:{id:'21dced0f',secret:$}}}");
  }

  @Test
  void readsACloudOfCloudsYamlWithItsSecretAndItsAuthority() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("api", TestPki.Form.PKCS8_EC);
    cloud.close();
    cloud = new FakeOpenStack(pki.cert("api"), pki.key("api"));
    Path home = Files.createDirectories(dir.resolve(".config/openstack"));
    String yaml =
        """
        shared: &shared {cacert: %s, region_name: ~}
        clouds:
          other: {auth: {auth_url: nowhere}}
          prod:
            <<: *shared
            auth: {auth_url: "%s/identity", user_id: 007}
        """;
    Files.writeString(home.resolve("clouds.yaml"), yaml.formatted(pki.caCert, cloud.api.url()));
    Files.writeString(
        home.resolve("secure.yml"), "clouds: {prod: {auth: {password: " + SECRET + "}}}");
    environment.clear();
    environment.putAll(
        Map.of("HOME", "" + dir, "OS_CLOUD", "prod", "OS_USER_ID", "x", "OS_PROJECT_ID", "p"));

    assertEquals(200, status());
    assertLogin(
        "{identity:{methods:[password],password:{user:{id:'007',password:$}}},scope:{project:{id:p}}}");

    environment.putAll(cloud.environment());
    environment.remove("OS_CLOUD");
    try (HttpApi plain = new HttpApi("test")) {
      Keystone.Sender once = request -> plain.ask(request, Duration.ofSeconds(30));
      assertThrows(
          E2dException.class, () -> new Keystone(environment).request(plain, once, "compute", ""));
    }
  }

  @Test
  void aWrongFileIsNamedWithoutItsContent() throws Exception {
    Path file = dir.resolve("clouds.yaml");
    environment.putAll(
        Map.of("HOME", "" + dir, "OS_CLOUD", "prod", "OS_CLIENT_CONFIG_FILE", "" + file));

    assertRefused(ErrorCode.BAD_CONFIGURATION, "clouds.yaml is missing");
    Files.writeString(file, "clouds:\n  prod: {password: " + SECRET + ": [\n");
    assertRefused(ErrorCode.BAD_CONFIGURATION, "is not valid YAML in line 2");
    Files.writeString(file, "clouds: [prod]");
    assertRefused(ErrorCode.BAD_CONFIGURATION, "OS_CLOUD is prod, which is not in");
  }

  @Test
  void keepsATokenUntilItExpiresOrIsRejected() throws Exception {
    Keystone keystone = new Keystone(environment);
    status(keystone);
    status(keystone);
    assertEquals(1, cloud.logins.size());

    cloud.tokens.clear();
    cloud.life = Duration.ofMinutes(1);
    assertEquals(200, status(keystone));
    status(keystone);
    assertEquals(3, cloud.logins.size());
  }

  @Test
  void takesTheEndpointOfRegionAndInterfaceAndGuessesNone() throws Exception {
    cloud.regions = List.of("Far", "RegionOne");
    assertRefused(
        ErrorCode.BAD_CONFIGURATION, "OS_REGION_NAME to a region that has compute: Far, RegionOne");

    environment.putAll(Map.of("OS_REGION_NAME", "Far", "OS_ENDPOINT_TYPE", "internalURL"));
    status();
    assertTrue(cloud.api.asked.contains("GET /Far/internal/v2.1/servers/detail"));
    environment.putAll(Map.of("OS_COMPUTE_REGION_NAME", "RegionOne", "OS_INTERFACE", "public"));
    assertEquals(200, status());

    cloud.regions = List.of();
    assertRefused(ErrorCode.BAD_CONFIGURATION, "has no public endpoint of compute");
    environment.put("OS_COMPUTE_ENDPOINT_OVERRIDE", cloud.api.url() + "/v2.1");
    assertEquals(200, status());
  }

  @Test
  void tellsAFailureOfKeystoneFromWrongSettings() {
    cloud.api.fault = (request, usual) -> Told.of(503, SECRET);
    assertRefused(ErrorCode.UNREACHABLE, "no valid token (503)");
    cloud.api.fault = (request, usual) -> Told.of(400, SECRET);
    assertRefused(ErrorCode.BAD_CONFIGURATION, "refuses the login (400)");
    cloud.api.fault = (request, usual) -> usual.get();
    environment.put("OS_APPLICATION_CREDENTIAL_SECRET", "wrong");
    assertRefused(ErrorCode.BAD_CONFIGURATION, "rejects the credentials (401)");
    environment.put("OS_APPLICATION_CREDENTIAL_SECRET", "");
    assertRefused(ErrorCode.BAD_CONFIGURATION, "OS_PASSWORD is not set");
  }
}
