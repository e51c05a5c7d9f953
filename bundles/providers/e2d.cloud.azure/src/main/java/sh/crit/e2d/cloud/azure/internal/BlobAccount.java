package sh.crit.e2d.cloud.azure.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;

/**
 * A storage account, with the key or shared access signature that the environment has for it.
 *
 * @param endpoint the account's URL, without a trailing slash
 * @param key the account key in Base64; empty if there is none
 * @param signature the shared access signature as a URL query string; empty if there is none
 */
record BlobAccount(String name, String endpoint, String key, String signature) {
  private static final String CONNECTION = "AZURE_STORAGE_CONNECTION_STRING";
  private static final String ENDPOINT = "AZURE_STORAGE_SERVICE_ENDPOINT";
  private static final String KEY = "AZURE_STORAGE_KEY";
  private static final String SAS = "AZURE_STORAGE_SAS_TOKEN";
  private static final String VERSION = "2021-12-02";
  private static final Pattern QUERY = Pattern.compile("[A-Za-z0-9&=:/+,._~-]*");
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  /**
   * Reads an account's settings from the environment. Settings that are meant for a different
   * account are ignored; they can occur because backups may be copied to any account.
   */
  static BlobAccount of(String host, Map<String, String> environment) throws E2dException {
    String name = host.substring(0, host.indexOf('.'));
    Map<String, String> connection = connection(environment.getOrDefault(CONNECTION, ""));
    if (!connection.isEmpty()
        && isFor(name, connection.get("AccountName"), connection.get("BlobEndpoint"))) {
      return checked(
          CONNECTION,
          CONNECTION,
          name,
          HttpApi.endpoint(
              Map.of(), CONNECTION, connection.getOrDefault("BlobEndpoint", "https://" + host)),
          connection.get("AccountKey"),
          connection.get("SharedAccessSignature"));
    }
    Map<String, String> own =
        isFor(name, environment.get("AZURE_STORAGE_ACCOUNT"), environment.get(ENDPOINT))
            ? environment
            : Map.of();
    return checked(
        KEY,
        SAS,
        name,
        HttpApi.endpoint(own, ENDPOINT, "https://" + host),
        own.get(KEY),
        own.get(SAS));
  }

  private static boolean isFor(String name, String account, String endpoint) {
    if (account != null) {
      return name.equals(account);
    }
    Matcher usual = AzureStorage.URL.matcher(endpoint == null ? "" : endpoint);
    return !usual.lookingAt() || usual.group(1).startsWith(name + ".");
  }

  private static Map<String, String> connection(String text) throws E2dException {
    Map<String, String> parts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String part : text.split(";", -1)) {
      String[] pair = part.strip().split("=", 2);
      if (pair.length == 2) {
        parts.put(pair[0], pair[1]);
      } else if (!part.isBlank()) {
        throw wrong(CONNECTION, "must be of the form NAME=VALUE;NAME=VALUE");
      }
    }
    if (!parts.isEmpty()
        && !parts.containsKey("AccountName")
        && !parts.containsKey("BlobEndpoint")) {
      throw wrong(CONNECTION, "must have AccountName or BlobEndpoint");
    }
    return parts;
  }

  private static BlobAccount checked(
      String ofKey, String ofSignature, String name, String endpoint, String key, String signature)
      throws E2dException {
    if (key != null && !key.matches("([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{2}==)?")) {
      throw wrong(ofKey, "has an account key that is not Base64");
    }
    String query = signature == null || key != null ? "" : signature.replaceFirst("^\\?", "");
    if (!QUERY.matcher(query.replaceAll("%\\p{XDigit}{2}", "")).matches()) {
      throw wrong(ofSignature, "has a shared access signature that is not the query of a URL");
    }
    return new BlobAccount(name, endpoint, key == null ? "" : key, query);
  }

  private static E2dException wrong(String variable, String why) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION, BlobContainer.OPERATION, variable, variable + " " + why);
  }

  boolean needsToken() {
    return key.isEmpty() && signature.isEmpty();
  }

  /** Describes, for error messages, the permissions needed with the credentials in use. */
  String needs() {
    if (needsToken()) {
      return "the role Storage Blob Data Contributor";
    }
    return key.isEmpty()
        ? "a signature for the whole container with the permissions rwdl"
        : "an account that permits access by key";
  }

  /** Builds the URL of a request. The caller must URL-encode the path, but not the query. */
  String url(String path, Map<String, String> query) {
    String all =
        Stream.concat(
                query.entrySet().stream()
                    .map(e -> e.getKey() + "=" + HttpApi.encoded(e.getValue())),
                Stream.of(signature).filter(text -> !text.isEmpty()))
            .collect(Collectors.joining("&"));
    return endpoint + path + (all.isEmpty() ? "" : "?" + all);
  }

  /**
   * Adds the API version, the date and, if there is an account key, the signature to a request.
   * {@code query} must be the query that the URL was built with, and the request must not have a
   * Content-Type header.
   */
  HttpRequest.Builder signed(HttpRequest.Builder builder, Map<String, String> query) {
    builder.header("x-ms-version", VERSION).header("x-ms-date", DATE.format(Instant.now()));
    HttpRequest request = builder.build();
    if (key.isEmpty()) {
      return builder;
    }
    long length = request.bodyPublisher().map(HttpRequest.BodyPublisher::contentLength).orElse(0L);
    // Build the string to sign. The empty lines stand for standard headers that e2d never sends.
    StringBuilder text =
        new StringBuilder(request.method() + "\n\n\n" + (length == 0 ? "" : length) + "\n\n\n\n\n");
    for (String header : List.of("If-Match", "If-None-Match", "If-Unmodified-Since", "Range")) {
      text.append(request.headers().firstValue(header).orElse("")).append('\n');
    }
    new TreeMap<>(request.headers().map())
        .forEach((header, values) ->
            text.append(header.startsWith("x-ms-") ? header + ":" + values.get(0) + "\n" : ""));
    text.append('/').append(name).append(request.uri().getRawPath());
    new TreeMap<>(query)
        .forEach((each, value) -> text.append('\n').append(each).append(':').append(value));
    return builder.header("Authorization", "SharedKey " + name + ":" + mac(text.toString()));
  }

  private String mac(String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(Base64.getDecoder().decode(key), "HmacSHA256"));
      return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Java has no HmacSHA256", e);
    }
  }

  /** Omits the secrets. */
  @Override
  public String toString() {
    return "BlobAccount[" + name + "]";
  }
}
