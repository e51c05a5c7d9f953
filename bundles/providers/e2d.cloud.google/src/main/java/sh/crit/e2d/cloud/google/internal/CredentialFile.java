package sh.crit.e2d.cloud.google.internal;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;

/**
 * A Google credentials file. The components are named after its JSON fields, and are null if the
 * type of credentials does not use them.
 */
record CredentialFile(
    String type,
    String project_id,
    String token_uri,
    String client_email,
    String private_key,
    String private_key_id,
    String client_id,
    String client_secret,
    String refresh_token,
    String audience,
    String subject_token_type,
    String token_url,
    Source credential_source,
    CredentialFile source_credentials,
    String service_account_impersonation_url,
    List<String> delegates) {
  private static final Gson GSON = new Gson();
  private static final String SCOPE = "https://www.googleapis.com/auth/cloud-platform";
  private static final String TOKENS = "https://oauth2.googleapis.com/token";
  private static final String OAUTH = "urn:ietf:params:oauth:";
  private static final Duration LIFE = Duration.ofHours(1);

  /** Where to get a token from an external identity provider. */
  record Source(
      String file, String url, Map<String, String> headers, Format format, String environment_id) {}

  record Format(String type, String subject_token_field_name) {}

  private record Issued(String access_token, Long expires_in) {}

  private record Impersonated(String accessToken, String expireTime) {}

  static CredentialFile read(TokenRequests requests, String setting, String name)
      throws E2dException {
    try {
      CredentialFile file = GSON.fromJson(requests.file(setting, name), CredentialFile.class);
      if (file == null || file.type() == null) {
        throw new JsonParseException("no type");
      }
      return file;
    } catch (JsonParseException e) {
      throw requests.unusable(setting + ": " + name + " is not a JSON file of Google credentials");
    }
  }

  /** Parses an OAuth 2.0 token response. */
  static Tokens.Token token(String body) {
    Issued issued = GSON.fromJson(body, Issued.class);
    return new Tokens.Token(issued.access_token(), Duration.ofSeconds(issued.expires_in()));
  }

  Tokens.Token issue(TokenRequests requests) throws E2dException {
    String url = token_uri == null ? TOKENS : token_uri;
    String what = "no token for the Google credentials of type " + type;
    Tokens.Token token =
        switch (String.valueOf(type)) {
          case "service_account" ->
              requests.post(what, url, signed(requests), CredentialFile::token);
          case "authorized_user" ->
              requests.post(what, url, refresh(requests), CredentialFile::token);
          case "external_account" ->
              requests.post(what, token_url, exchange(requests), CredentialFile::token);
          case "impersonated_service_account" -> {
            need(requests, service_account_impersonation_url, "service_account_impersonation_url");
            yield need(requests, source_credentials, "source_credentials").issue(requests);
          }
          default ->
              throw requests.unusable(
                  "Google credentials of type " + Reply.line(type) + " are not supported");
        };
    return service_account_impersonation_url == null ? token : impersonate(requests, token);
  }

  private <T> T need(TokenRequests requests, T value, String name) throws E2dException {
    if (value == null) {
      throw requests.unusable("the Google credentials of type " + type + " lack " + name);
    }
    return value;
  }

  private Map<String, String> signed(TokenRequests requests) throws E2dException {
    long now = Instant.now().getEpochSecond();
    String issuer = need(requests, client_email, "client_email");
    Map<String, Object> claims =
        Map.of(
            "iss",
            issuer,
            "aud",
            TOKENS,
            "scope",
            SCOPE,
            "iat",
            now,
            "exp",
            now + LIFE.toSeconds());
    Map<String, String> header = new HashMap<>(Map.of("alg", "RS256", "typ", "JWT"));
    header.put("kid", private_key_id);
    String pem = need(requests, private_key, "private_key").replaceAll("-----[A-Z ]+-----", "");
    try {
      PrivateKey key =
          KeyFactory.getInstance("RSA")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
      String assertion = TokenRequests.signed(GSON.toJson(header), GSON.toJson(claims), key);
      return Map.of("grant_type", OAUTH + "grant-type:jwt-bearer", "assertion", assertion);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw requests.unusable("the private_key of " + Reply.line(issuer) + " is damaged");
    }
  }

  private Map<String, String> refresh(TokenRequests requests) throws E2dException {
    return Map.of(
        "grant_type", "refresh_token",
        "client_id", need(requests, client_id, "client_id"),
        "client_secret", need(requests, client_secret, "client_secret"),
        "refresh_token", need(requests, refresh_token, "refresh_token"));
  }

  private Map<String, String> exchange(TokenRequests requests) throws E2dException {
    return Map.of(
        "grant_type",
        OAUTH + "grant-type:token-exchange",
        "requested_token_type",
        OAUTH + "token-type:access_token",
        "scope",
        SCOPE,
        "audience",
        need(requests, audience, "audience"),
        "subject_token_type",
        need(requests, subject_token_type, "subject_token_type"),
        "subject_token",
        subjectToken(requests));
  }

  private String subjectToken(TokenRequests requests) throws E2dException {
    Source source = need(requests, credential_source, "credential_source");
    if (source.environment_id() != null || (source.file() == null && source.url() == null)) {
      throw requests.unusable("credential_source of Google credentials must be a file or a url");
    }
    Map<String, String> headers = source.headers() == null ? Map.of() : source.headers();
    String text =
        source.file() != null
            ? requests.file("credential_source.file", source.file())
            : requests.send(
                "no token from credential_source.url",
                requests.to(source.url(), headers),
                String::strip);
    if (source.format() == null || !"json".equals(source.format().type())) {
      return text;
    }
    String field = source.format().subject_token_field_name();
    try {
      return GSON.fromJson(text, JsonObject.class).get(field).getAsString();
    } catch (RuntimeException e) {
      throw requests.unusable("credential_source has no JSON with the field " + field);
    }
  }

  private Tokens.Token impersonate(TokenRequests requests, Tokens.Token own) throws E2dException {
    List<String> chain = delegates == null ? List.of() : delegates;
    String body = GSON.toJson(Map.of("scope", List.of(SCOPE), "delegates", chain));
    Map<String, String> headers =
        Map.of("Authorization", "Bearer " + own.text(), "Content-Type", "application/json");
    return requests.send(
        "the Google service account cannot be impersonated",
        requests
            .to(service_account_impersonation_url, headers)
            .POST(HttpRequest.BodyPublishers.ofString(body)),
        answer -> {
          Impersonated issued = GSON.fromJson(answer, Impersonated.class);
          Duration valid = Duration.between(Instant.now(), Instant.parse(issued.expireTime()));
          return new Tokens.Token(issued.accessToken(), valid);
        });
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "CredentialFile[" + type + "]";
  }
}
