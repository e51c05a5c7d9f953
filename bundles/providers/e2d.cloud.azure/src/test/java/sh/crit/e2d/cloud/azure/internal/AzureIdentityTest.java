package sh.crit.e2d.cloud.azure.internal;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.testkit.cloud.LocalApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PemFile;

class AzureIdentityTest {
  private static final String RESOURCE = "https://storage.azure.com";

  @TempDir Path dir;
  private volatile Asked last;
  private final LocalApi azure = new LocalApi(this::answer);
  private final HttpApi http = new HttpApi("test");
  private final Map<String, String> environment =
      FakeAzure.environment("127.0.0.1:" + azure.port());

  AzureIdentityTest() throws IOException {}

  @AfterEach
  void end() {
    http.close();
    azure.close();
  }

  private Told answer(Asked request) {
    last = request;
    return Told.of(
        200,
        Map.of(
            "access_token", "issued", "expires_on", "" + (Instant.now().getEpochSecond() + 900)));
  }

  private Tokens.Token issue() throws E2dException {
    return new AzureIdentity(environment)
        .issue(TokenRequests.within(http, Duration.ofMinutes(1)), RESOURCE, azure.url());
  }

  private Map<String, String> formWith(String variable, String value) throws E2dException {
    environment.putAll(
        Map.of("AZURE_TENANT_ID", "tenant", "AZURE_CLIENT_ID", "app", variable, value));
    assertEquals("issued", issue().text());
    assertEquals("/tenant/oauth2/v2.0/token", last.path);
    return Stream.of(new String(last.body, UTF_8).split("&", -1))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
  }

  @Test
  void anApplicationSendsItsSecret() throws Exception {
    assertEquals(
        Map.of(
            "grant_type",
            "client_credentials",
            "client_id",
            "app",
            "scope",
            RESOURCE + "/.default",
            "client_secret",
            "a+b&c"),
        formWith("AZURE_CLIENT_SECRET", "a+b&c"));
  }

  @Test
  void aWorkloadSendsItsFederatedToken() throws Exception {
    Path file = Files.writeString(dir.resolve("token"), "of-the-pod\n");
    assertEquals(
        "of-the-pod",
        formWith("AZURE_FEDERATED_TOKEN_FILE", file.toString()).get("client_assertion"));
  }

  @Test
  void anApplicationSignsWithItsCertificateInEitherForm() throws Exception {
    Path p12 = dir.resolve("app.p12");
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    assertEquals(
        0,
        new ProcessBuilder(
                keytool,
                "-genkeypair",
                "-keyalg",
                "RSA",
                "-dname",
                "CN=app",
                "-storepass",
                "changeit",
                "-keystore",
                p12.toString())
            .start()
            .waitFor());
    char[] password = "changeit".toCharArray();
    KeyStore store = KeyStore.getInstance(p12.toFile(), password);
    Certificate certificate = store.getCertificate("mykey");
    Path pem =
        Files.writeString(
            dir.resolve("app.pem"),
            PemFile.block("PRIVATE KEY", store.getKey("mykey", password).getEncoded())
                + PemFile.block("CERTIFICATE", certificate.getEncoded()));
    assertThrows(
        E2dException.class, () -> formWith("AZURE_CLIENT_CERTIFICATE_PATH", p12.toString()));
    environment.put("AZURE_CLIENT_CERTIFICATE_PASSWORD", "changeit");

    for (Path file : List.of(p12, pem)) {
      String[] parts =
          formWith("AZURE_CLIENT_CERTIFICATE_PATH", file.toString())
              .get("client_assertion")
              .split("\\.", -1);
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initVerify(certificate);
      signature.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
      assertTrue(signature.verify(Base64.getUrlDecoder().decode(parts[2])));
      assertArrayEquals(
          MessageDigest.getInstance("SHA-1").digest(certificate.getEncoded()),
          Base64.getUrlDecoder().decode(field(parts[0], "x5t")));
      assertEquals(-1, field(parts[0], "x5t").indexOf('='), "JWS has no padding");
      assertEquals(azure.url() + last.path, field(parts[1], "aud"));
    }
  }

  @Test
  void aCertificateMayFollowItsAuthorityInAFileOfPowerShell() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("app", TestPki.Form.PKCS8_RSA);
    String all =
        Files.readString(pki.caCert)
            + Files.readString(pki.cert("app"))
            + Files.readString(pki.key("app"));
    Path file =
        Files.writeString(dir.resolve("all.pem"), "\uFEFF" + all.replace("\n", "\r\n"), UTF_16LE);

    String assertion =
        formWith("AZURE_CLIENT_CERTIFICATE_PATH", file.toString()).get("client_assertion");

    byte[] own = PemFile.read(pki.cert("app")).certificates().get(0).getEncoded();
    assertArrayEquals(
        MessageDigest.getInstance("SHA-1").digest(own),
        Base64.getUrlDecoder().decode(field(assertion.split("\\.", -1)[0], "x5t")));
  }

  @Test
  void metadataThatAreBeingUpdatedAreNoMistakeOfTheConfiguration() {
    azure.fault = (request, usual) -> Told.of(404, "");
    assertEquals(ErrorCode.UNREACHABLE, assertThrows(E2dException.class, this::issue).code());
    azure.fault = (request, usual) -> Told.of(400, "");
    assertEquals(ErrorCode.BAD_CONFIGURATION, assertThrows(E2dException.class, this::issue).code());
  }

  private static String field(String part, String name) {
    return JsonParser.parseString(new String(Base64.getUrlDecoder().decode(part), UTF_8))
        .getAsJsonObject()
        .get(name)
        .getAsString();
  }

  @Test
  void aManagedIdentityIsChosenByItsClientId() throws Exception {
    environment.put("AZURE_CLIENT_ID", "assigned");
    Duration valid = issue().valid();
    assertTrue(valid.toSeconds() <= 900 && valid.toSeconds() > 600);
    assertEquals(
        Map.of("api-version", "2018-02-01", "resource", RESOURCE + "/", "client_id", "assigned"),
        last.query);

    environment.putAll(Map.of("IDENTITY_ENDPOINT", azure.url() + "/msi", "IDENTITY_HEADER", "h"));
    issue();
    assertEquals("/msi h", last.path + " " + last.header("X-IDENTITY-HEADER"));
  }

  @Test
  void refusalsSayWhatHelps() {
    azure.fault =
        (request, usual) ->
            Told.of(400, "{\"error_description\":\"AADSTS7000215: not hidden\\r\\nTrace\"}");
    assertTrue(
        assertThrows(E2dException.class, this::issue).getMessage().contains("managed identity"));
    environment.put("AZURE_CLIENT_SECRET", "hidden");
    assertTrue(
        assertThrows(E2dException.class, this::issue)
            .getMessage()
            .contains("needs AZURE_CLIENT_ID"));
    E2dException e =
        assertThrows(E2dException.class, () -> formWith("AZURE_CLIENT_SECRET", "hidden"));
    assertTrue(e.getMessage().endsWith("HTTP 400, AADSTS7000215: not …"), e.getMessage());
  }

  @Test
  void otherCloudsHaveTheirOwnAuthorities() {
    assertEquals(
        "https://login.microsoftonline.us",
        AzureIdentity.authorityOf("a.blob.core.usgovcloudapi.net"));
    assertEquals(
        "https://login.chinacloudapi.cn", AzureIdentity.authorityOf("management.chinacloudapi.cn"));
  }

  @Test
  void anEmptyLifetimeIsIgnored() throws Exception {
    String end = "" + (Instant.now().getEpochSecond() + 900);
    azure.fault =
        (request, usual) ->
            Told.of(200, Map.of("access_token", "issued", "expires_in", "", "expires_on", end));
    assertTrue(issue().valid().toSeconds() > 600);
  }
}
