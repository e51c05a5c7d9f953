package sh.crit.e2d.cloud.azure.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.Gson;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.TokenRequests;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Gets access tokens from Microsoft Entra ID. If environment variables specify an application's
 * secret, certificate or federated token, they are used. Otherwise the token is requested for the
 * machine's managed identity.
 *
 * <p>While Azure updates its metadata service, a request for the token of a managed identity waits
 * for up to two minutes.
 */
final class AzureIdentity {
  private static final Gson GSON = new Gson();
  private static final String CLIENT = "AZURE_CLIENT_ID";
  private static final String TENANT = "AZURE_TENANT_ID";
  private static final String SECRET = "AZURE_CLIENT_SECRET";
  private static final String CERTIFICATE = "AZURE_CLIENT_CERTIFICATE_PATH";
  private static final String FEDERATED = "AZURE_FEDERATED_TOKEN_FILE";
  private static final long ASSERTION_SECONDS = 600;

  private final Map<String, String> environment;

  /**
   * A token response. Managed identities send the numbers as strings, and some omit expires_in or
   * leave it empty.
   */
  private record Issued(String access_token, String expires_in, Long expires_on) {}

  private record Signer(Certificate certificate, PrivateKey key) {}

  /**
   * @param environment the environment variables, without those whose value is empty
   */
  AzureIdentity(Map<String, String> environment) {
    this.environment = environment;
  }

  private static Tokens.Token token(String body) {
    Issued issued = GSON.fromJson(body, Issued.class);
    long seconds =
        issued.expires_on() != null
            ? issued.expires_on() - Instant.now().getEpochSecond()
            : Long.parseLong(issued.expires_in());
    return new Tokens.Token(issued.access_token(), Duration.ofSeconds(seconds));
  }

  /** Returns the Entra ID authority (the login endpoint) of the cloud that a host belongs to. */
  static String authorityOf(String host) {
    if (host.endsWith(".chinacloudapi.cn")) {
      return "https://login.chinacloudapi.cn";
    }
    return host.endsWith(".usgovcloudapi.net")
        ? "https://login.microsoftonline.us"
        : "https://login.microsoftonline.com";
  }

  /**
   * Gets a token.
   *
   * @param resource the resource that the token is for, without a trailing slash
   * @param authority the authority that issues the token, unless the environment specifies another
   */
  Tokens.Token issue(TokenRequests requests, String resource, String authority)
      throws E2dException {
    Optional<String> proof =
        Stream.of(SECRET, CERTIFICATE, FEDERATED).filter(environment::containsKey).findFirst();
    if (proof.isEmpty()) {
      // Use the managed identity. If the machine has none, the metadata service returns 400.
      return ofMetadata(requests)
          .send(
              "no credentials for Azure; give the machine a managed identity, or set " + SECRET,
              managed(requests, resource),
              AzureIdentity::token);
    }
    if (!environment.containsKey(CLIENT) || !environment.containsKey(TENANT)) {
      throw requests.unusable(
          proof.get() + " needs " + CLIENT + " and " + TENANT + " to be set too");
    }
    String host = environment.getOrDefault("AZURE_AUTHORITY_HOST", authority);
    String url =
        HttpApi.endpoint(
                Map.of(), "AZURE_AUTHORITY_HOST", host.contains("://") ? host : "https://" + host)
            + "/"
            + HttpApi.encoded(environment.get(TENANT))
            + "/oauth2/v2.0/token";
    Map<String, String> form = new HashMap<>();
    form.put("grant_type", "client_credentials");
    form.put("client_id", environment.get(CLIENT));
    form.put("scope", resource + "/.default");
    if (proof.get().equals(SECRET)) {
      form.put("client_secret", environment.get(SECRET));
    } else {
      form.put("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
      form.put(
          "client_assertion",
          proof.get().equals(FEDERATED)
              ? requests.file(FEDERATED, environment.get(FEDERATED))
              : assertion(requests, url));
    }
    return requests.post(
        "cannot get an Azure token for " + proof.get(), url, form, AzureIdentity::token);
  }

  /**
   * Builds the token request for a managed identity. A virtual machine uses the metadata service;
   * Container Apps and App Service have their own endpoint.
   */
  private HttpRequest.Builder managed(TokenRequests requests, String resource) throws E2dException {
    String query =
        "&resource="
            + HttpApi.encoded(resource + "/")
            + (environment.containsKey(CLIENT)
                ? "&client_id=" + HttpApi.encoded(environment.get(CLIENT))
                : "");
    String endpoint = environment.get("IDENTITY_ENDPOINT");
    String header = environment.get("IDENTITY_HEADER");
    return endpoint == null || header == null
        ? metadata(requests, "identity/oauth2/token?api-version=2018-02-01" + query)
        : requests.to(
            endpoint + "?api-version=2019-08-01" + query, Map.of("X-IDENTITY-HEADER", header));
  }

  /**
   * Treats 404 and 410 as temporary, because the metadata service returns them for up to 70 seconds
   * while it is updated.
   */
  static TokenRequests ofMetadata(TokenRequests requests) {
    return requests.withTemporary(404).withTemporary(410);
  }

  /** Builds a request to Azure's instance metadata service. */
  HttpRequest.Builder metadata(TokenRequests requests, String path) throws E2dException {
    String host =
        HttpApi.endpoint(
            environment, "AZURE_POD_IDENTITY_AUTHORITY_HOST", "http://169.254.169.254");
    return requests.to(host + "/metadata/" + path, Map.of("Metadata", "true"));
  }

  private String assertion(TokenRequests requests, String audience) throws E2dException {
    long now = Instant.now().getEpochSecond();
    String client = environment.get(CLIENT);
    Map<String, Object> claims =
        Map.of(
            "aud",
            audience,
            "iss",
            client,
            "sub",
            client,
            "jti",
            UUID.randomUUID().toString(),
            "nbf",
            now,
            "exp",
            now + ASSERTION_SECONDS);
    try {
      Signer signer = signer(new File(environment.get(CERTIFICATE)));
      byte[] print = MessageDigest.getInstance("SHA-1").digest(signer.certificate().getEncoded());
      Map<String, String> header =
          Map.of(
              "alg",
              "RS256",
              "typ",
              "JWT",
              "x5t",
              Base64.getUrlEncoder().withoutPadding().encodeToString(print));
      return TokenRequests.signed(GSON.toJson(header), GSON.toJson(claims), signer.key());
    } catch (IOException | GeneralSecurityException e) {
      throw requests.unusable(
          CERTIFICATE
              + " must point to a readable file with a certificate and its RSA key: PEM without a password, or PKCS#12"
              + " with AZURE_CLIENT_CERTIFICATE_PASSWORD");
    }
  }

  private Signer signer(File file) throws IOException, GeneralSecurityException {
    byte[] content = Files.readAllBytes(file.toPath());
    if (new String(content, ISO_8859_1).replace("\0", "").contains("-----BEGIN")) {
      PemFile pem = PemFile.read(file.toPath());
      return new Signer(pem.chain().get(0), pem.privateKey());
    }
    char[] password =
        environment.getOrDefault("AZURE_CLIENT_CERTIFICATE_PASSWORD", "").toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(new ByteArrayInputStream(content), password);
    for (String alias : Collections.list(store.aliases())) {
      if (store.getKey(alias, password) instanceof PrivateKey key
          && store.getCertificate(alias) != null) {
        return new Signer(store.getCertificate(alias), key);
      }
    }
    throw new UnrecoverableKeyException("no key");
  }
}
