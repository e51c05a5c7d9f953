package sh.crit.e2d.discovery.aws.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.imds.Ec2MetadataClient;
import software.amazon.awssdk.imds.Ec2MetadataClientException;
import software.amazon.awssdk.imds.Ec2MetadataRetryPolicy;

/**
 * A client for the EC2 instance metadata service, which uses only IMDSv2. The region and the
 * instance ID are cached, because they cannot change while this process runs.
 */
final class Metadata {
  static final String DISABLED = "AWS_EC2_METADATA_DISABLED";

  private static final String REFUSES = "refuses to answer; it must support IMDSv2";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Pattern REGION = Pattern.compile("[a-z]{2,}(-[a-z0-9]+)+");
  private static final Pattern INSTANCE = Pattern.compile("i-[0-9a-f]+");

  private final Optional<URI> endpoint;
  private final Map<String, String> cache = new ConcurrentHashMap<>();
  private final boolean disabled;

  /**
   * The SDK's client, which is reused for its IMDSv2 session and need not be closed. Null before
   * the first request and after a failure.
   */
  private volatile Ec2MetadataClient session;

  /**
   * Creates the metadata client.
   *
   * @param endpoint the service's URL; empty for the default, which the environment can override
   */
  Metadata(Optional<URI> endpoint, boolean disabled) {
    this.disabled = disabled;
    this.endpoint = endpoint;
  }

  /** Whether a text can be the name of a region. */
  static boolean isRegion(String text) {
    return REGION.matcher(text).matches();
  }

  /** Whether a text can be the ID of an instance. */
  static boolean isInstanceId(String text) {
    return INSTANCE.matcher(text).matches();
  }

  /**
   * Reads a metadata item that announces an event, such as a spot interruption; empty if the item
   * does not exist.
   */
  Optional<String> announcement(String item) throws E2dException {
    return read("/latest/meta-data/" + item, "whether it will be terminated");
  }

  String region() throws E2dException {
    return get(
        "/latest/meta-data/placement/region", REGION, "which region it is in; set AWS_REGION");
  }

  String instanceId() throws E2dException {
    return get(
        "/latest/meta-data/instance-id",
        INSTANCE,
        "which instance it is; set discovery.matches.name to the autoscaling group");
  }

  /**
   * Opens a connection without a proxy, because a proxy would return the metadata of its own
   * instance.
   */
  private static HttpURLConnection direct(URI uri) {
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) TIMEOUT.toMillis());
      connection.setReadTimeout((int) TIMEOUT.toMillis());
      connection.setInstanceFollowRedirects(false);
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String get(String path, Pattern form, String otherwise) throws E2dException {
    String before = cache.get(path);
    if (before != null) {
      return before;
    }
    String answer = read(path, otherwise).orElseThrow(() -> failure(REFUSES, otherwise, null));
    if (!form.matcher(answer).matches()) {
      throw failure("returned an invalid answer", otherwise, null);
    }
    cache.put(path, answer);
    return answer;
  }

  private Ec2MetadataClient session() {
    Ec2MetadataClient client = session;
    if (client == null) {
      Ec2MetadataClient.Builder builder =
          Ec2MetadataClient.builder()
              .httpClient(UrlConnectionHttpClient.create(Metadata::direct))
              .retryPolicy(Ec2MetadataRetryPolicy.none());
      endpoint.ifPresent(builder::endpoint);
      client = builder.build();
      session = client;
    }
    return client;
  }

  private Optional<String> read(String path, String otherwise) throws E2dException {
    if (disabled) {
      throw failure("is disabled by " + DISABLED, otherwise, null);
    }
    try {
      return Optional.of(session().get(path).asString().strip());
    } catch (SdkException | UncheckedIOException | IllegalStateException e) {
      if (e instanceof Ec2MetadataClientException answer && answer.statusCode() == 404) {
        return Optional.empty();
      }
      // Start a new session next time, because the service may have lost this one.
      session = null;
      throw failure(
          isSilence(e) ? "does not answer (for containers, set its hop limit to 2)" : REFUSES,
          otherwise,
          e);
    }
  }

  private static boolean isSilence(Throwable e) {
    return e instanceof IOException || (e.getCause() != null && isSilence(e.getCause()));
  }

  private static E2dException failure(String what, String otherwise, Exception cause) {
    // Check the interrupt flag, because the SDK throws unrelated exceptions after an interrupt.
    return new E2dException(
        Thread.currentThread().isInterrupted() ? ErrorCode.CANCELLED : ErrorCode.UNREACHABLE,
        "discovery.aws",
        "",
        "the metadata service of this machine " + what + ", so it is unknown " + otherwise,
        cause);
  }
}
