package sh.crit.e2d.cloud.google.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.testkit.cloud.LocalApi;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class GoogleCredentialsTest {
  private static final String SECRET = "1//a-secret+that/nobody=sees";

  @TempDir Path dir;
  private final Map<String, Asked> asked = new ConcurrentHashMap<>();
  private final LocalApi google = new LocalApi(this::answer);
  private final HttpApi http = new HttpApi("test");
  private final Map<String, String> environment =
      FakeGoogleCloud.environment("127.0.0.1:" + google.port());

  GoogleCredentialsTest() throws IOException {}

  @AfterEach
  void end() {
    http.close();
    google.close();
  }

  private Told answer(Asked request) {
    asked.put(request.path, request);
    return switch (request.path) {
      case "/token" -> Told.of(200, Map.of("access_token", "issued", "expires_in", 3599));
      case "/subject" -> Told.of(200, Map.of("id", "from " + request.header("Metadata")));
      case "/other" ->
          Told.of(
              200,
              Map.of(
                  "accessToken",
                  "of the other",
                  "expireTime",
                  Instant.now().plusSeconds(900).toString()));
      default -> Told.of(404, "");
    };
  }

  private Map<String, String> form() {
    return Stream.of(new String(asked.get("/token").body, UTF_8).split("&", -1))
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
  }

  private Tokens.Token issue() throws E2dException {
    return new GoogleCredentials(environment)
        .issue(TokenRequests.within(http, Duration.ofMinutes(1)));
  }

  private Tokens.Token issue(String json) throws Exception {
    Path file = Files.writeString(dir.resolve("key.json"), json.replace("URL", google.url()));
    environment.put("GOOGLE_APPLICATION_CREDENTIALS", file.toString());
    return issue();
  }

  private String user() {
    return "{type: authorized_user, token_uri: '%s/token', client_id: c, client_secret: 'another secret', refresh_token: '%s'}"
        .formatted(google.url(), SECRET);
  }

  @Test
  void aServiceAccountSignsWithItsKey() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    String pem =
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded())
            + "\n-----END PRIVATE KEY-----\n";
    Map<String, String> key =
        Map.of(
            "type",
            "service_account",
            "client_email",
            "e2d@own",
            "private_key_id",
            "7",
            "private_key",
            pem,
            "token_uri",
            google.url() + "/token");
    Files.writeString(dir.resolve("application_default_credentials.json"), new Gson().toJson(key));
    environment.put("CLOUDSDK_CONFIG", dir.toString());

    assertEquals("issued", issue().text());

    assertEquals("urn:ietf:params:oauth:grant-type:jwt-bearer", form().get("grant_type"));
    String[] parts = form().get("assertion").split("\\.", -1);
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initVerify(pair.getPublic());
    signature.update((parts[0] + "." + parts[1]).getBytes(UTF_8));
    assertTrue(signature.verify(Base64.getUrlDecoder().decode(parts[2])));
    JsonObject claims =
        JsonParser.parseString(new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8))
            .getAsJsonObject();
    assertEquals("e2d@own", claims.get("iss").getAsString());
    assertEquals("https://oauth2.googleapis.com/token", claims.get("aud").getAsString());
    assertEquals(3600, claims.get("exp").getAsLong() - claims.get("iat").getAsLong());
  }

  @Test
  void aUserImpersonatesAServiceAccount() throws Exception {
    Tokens.Token token =
        issue(
            "{type: impersonated_service_account, delegates: [d], service_account_impersonation_url: 'URL/other', source_credentials: "
                + user()
                + "}");

    assertEquals("of the other", token.text());
    assertTrue(token.valid().toSeconds() <= 900 && token.valid().toSeconds() > 600);
    assertEquals(SECRET, form().get("refresh_token"));
    assertEquals("Bearer issued", asked.get("/other").header("Authorization"));
    assertTrue(new String(asked.get("/other").body, UTF_8).contains("\"delegates\":[\"d\"]"));
  }

  @Test
  void aFederatedTokenIsReadAgainEachTime() throws Exception {
    Path file = Files.writeString(dir.resolve("subject"), "first\n");
    issue(
        "{type: external_account, audience: pool, subject_token_type: jwt, token_url: 'URL/token', credential_source: {file: '"
            + file
            + "'}}");
    assertEquals("first", form().get("subject_token"));
    assertEquals("pool", form().get("audience"));
    Files.writeString(file, "second");
    issue();
    assertEquals("second", form().get("subject_token"));
  }

  @Test
  void aFederatedTokenMayComeFromAServer() throws Exception {
    Tokens.Token token =
        issue(
            """
            {type: external_account, audience: pool, subject_token_type: jwt, token_url: 'URL/token',
             service_account_impersonation_url: 'URL/other',
             credential_source: {url: 'URL/subject', headers: {Metadata: 'True'},
                                 format: {type: json, subject_token_field_name: id}}}
            """);
    assertEquals("from True", form().get("subject_token"));
    assertEquals("of the other", token.text());
  }

  @Test
  void aRefusalHasItsReasonButNoSecret() {
    google.fault =
        (request, usual) ->
            Told.of(400, "{\"error_description\": \"Bad " + SECRET.replace("/", "\\/") + "\"}");
    E2dException e = assertThrows(E2dException.class, () -> issue(user()));
    assertEquals(ErrorCode.BAD_CONFIGURATION, e.code());
    assertTrue(e.getMessage().endsWith("HTTP 400, Bad …"), e.getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "a secret | is not a JSON file",
        "{type: gdch_service_account} | are not supported",
        "{type: authorized_user} | lack client_id",
        "{type: service_account, client_email: e, private_key: 'a secret'} | is damaged",
        "{type: impersonated_service_account, source_credentials: {}} | lack service_account_imp",
        "{type: external_account, audience: a, subject_token_type: t, credential_source: {environment_id: aws1, url: 'URL'}} | must be a file or a url"
      })
  void aFileThatIsWrongIsNotPassedOver(String json, String words) {
    E2dException e = assertThrows(E2dException.class, () -> issue(json));
    assertTrue(e.getMessage().contains(words), e.getMessage());
    assertFalse(e.getMessage().contains("a secret"), e.getMessage());
    assertEquals(List.of(), google.asked);
  }

  @Test
  void aKeyInPlaceOfItsFileIsNotRepeated() {
    environment.put("GOOGLE_APPLICATION_CREDENTIALS", user());
    E2dException e = assertThrows(E2dException.class, this::issue);
    assertTrue(e.getMessage().contains("its file is missing"), e.getMessage());
  }

  @Test
  void theEndOfTheChainSaysWhatHelps() {
    E2dException e = assertThrows(E2dException.class, this::issue);
    assertTrue(e.getMessage().contains("set GOOGLE_APPLICATION_CREDENTIALS, or"), e.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void filesMayBeSavedAsOnWindows(Charset charset) throws Exception {
    Path subject = Files.writeString(dir.resolve("subject"), "\uFEFFof-the-pod\r\n", charset);
    String json =
        "\uFEFF{type: external_account, audience: a, subject_token_type: t,\r\n"
            + "token_url: '%s/token', credential_source: {file: '%s'}}\r\n"
                .formatted(google.url(), subject);
    Path file = Files.writeString(dir.resolve("key.json"), json, charset);
    environment.put("GOOGLE_APPLICATION_CREDENTIALS", file.toString());

    assertEquals("issued", issue().text());
    assertEquals("of-the-pod", form().get("subject_token"));
  }
}
