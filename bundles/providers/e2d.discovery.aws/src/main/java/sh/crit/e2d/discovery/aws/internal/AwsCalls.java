package sh.crit.e2d.discovery.aws.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.xml.stream.XMLStreamException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;

/**
 * Sends signed requests to the AWS query APIs during one discovery call. The AWS SDK provides the
 * credentials and signatures. Its EC2 client is not used, because it is 26 MB in size.
 */
final class AwsCalls implements AutoCloseable {
  private static final int AT_ONCE = 50;
  private static final int LARGEST = 8 << 20;
  private static final int PAGES_AT_MOST = 1000;
  private static final Duration SILENCE = Duration.ofSeconds(10);
  // The shortest timeout, because zero would mean no timeout.
  private static final Duration MIN = Duration.ofMillis(1);
  private static final String FORM = "application/x-www-form-urlencoded; charset=utf-8";

  private final AwsEnvironment platform;
  private final String region;
  private final AwsCredentials credentials;
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final long endNanos;
  private SdkHttpClient http;
  private Duration timeout = Duration.ZERO;

  /** Extracts a result from an XML response. Fails if the response is incomplete. */
  interface Reading<T> {
    T of(Xml answer) throws XMLStreamException;
  }

  /**
   * Determines the region and the credentials.
   *
   * @param deadline the time limit for all requests together
   */
  AwsCalls(AwsEnvironment platform, Duration deadline) throws E2dException {
    this.platform = platform;
    this.endNanos = System.nanoTime() + deadline.toNanos();
    this.region = withSdkLoader(platform::region);
    this.credentials = withSdkLoader(platform::credentials);
  }

  /** Work that uses the SDK. */
  private interface Action<T> {
    T run() throws E2dException;
  }

  /**
   * Runs an action with this bundle's class loader. The SDK finds its own classes through the
   * thread's context class loader, which is a different one in OSGi.
   */
  private static <T> T withSdkLoader(Action<T> action) throws E2dException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(AwsCalls.class.getClassLoader());
    try {
      return action.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /**
   * Returns an HTTP client whose three timeouts (to connect, to receive the start of the response,
   * and to receive the rest) fit into the remaining time. Only these timeouts can end a blocked
   * call, which ignores both the deadline and interrupts.
   */
  private SdkHttpClient http() {
    Duration left = Duration.ofNanos(endNanos - System.nanoTime());
    if (http == null || timeout.multipliedBy(2).compareTo(left) > 0) {
      close();
      Duration third = left.dividedBy(3);
      timeout = Collections.min(List.of(SILENCE, Collections.max(List.of(third, MIN))));
      http = DiscoveryHttpService.client(timeout, timeout);
    }
    return http;
  }

  String region() {
    return region;
  }

  /**
   * Converts values to numbered request parameters (PREFIX1, PREFIX2 and so on). Returns one map
   * per request, because AWS limits the number of values in a request.
   */
  static List<Map<String, String>> batches(String prefix, Collection<String> values) {
    List<Map<String, String>> batches = new ArrayList<>();
    int count = 0;
    for (String value : values) {
      if (count % AT_ONCE == 0) {
        batches.add(new LinkedHashMap<>());
      }
      batches.get(count / AT_ONCE).put(prefix + (count % AT_ONCE + 1), value);
      count++;
    }
    return batches;
  }

  /**
   * Requests all pages.
   *
   * @param reading parses a page, and returns the next page's token, which is empty after the last
   * @throws E2dException as {@link #ask}
   */
  void pages(
      AwsService service, String action, Map<String, String> parameters, Reading<String> reading)
      throws E2dException {
    String token = "";
    for (int page = 0; page < PAGES_AT_MOST; page++) {
      Map<String, String> all = new LinkedHashMap<>(parameters);
      if (!token.isEmpty()) {
        all.put("NextToken", token);
      }
      String next = ask(service, action, all, reading);
      if (next.isEmpty()) {
        return;
      }
      if (next.equals(token)) {
        throw failure(ErrorCode.UNREACHABLE, service, "sends the same page repeatedly", null);
      }
      token = next;
    }
    throw failure(
        ErrorCode.FAILED, service, "returned more than " + PAGES_AT_MOST + " pages", null);
  }

  /**
   * Sends a request and parses the response.
   *
   * @throws E2dException REFUSED_FOR_NOW if AWS throttles the request, BAD_CONFIGURATION if
   *     permission is denied, and UNREACHABLE for other failures, including incomplete responses
   */
  <T> T ask(AwsService service, String action, Map<String, String> parameters, Reading<T> reading)
      throws E2dException {
    if (Thread.currentThread().isInterrupted()) {
      throw failure(
          ErrorCode.CANCELLED, service, "had not answered when the request was interrupted", null);
    }
    if (isLate()) {
      throw failure(ErrorCode.UNREACHABLE, service, "did not answer everything in time", null);
    }
    Map<String, String> form = new LinkedHashMap<>();
    form.put("Action", action);
    form.put("Version", service.version());
    form.putAll(parameters);
    URI endpoint = platform.endpoint(service, region);
    try {
      HttpExecuteResponse response = send(service, endpoint, form);
      Optional<Xml> answer = body(response);
      if (response.httpResponse().statusCode() != 200) {
        throw refused(service, response, answer);
      }
      if (answer.isEmpty() || !answer.get().name().equals(action + "Response")) {
        throw failure(ErrorCode.UNREACHABLE, service, "sent no " + action + "Response", null);
      }
      return reading.of(answer.get());
    } catch (XMLStreamException | IOException | IllegalArgumentException e) {
      throw broken(service, endpoint, e);
    }
  }

  private E2dException broken(AwsService service, URI endpoint, Exception e) {
    if (Thread.currentThread().isInterrupted()) {
      return failure(
          ErrorCode.CANCELLED, service, "had not answered when the request was interrupted", e);
    } else if (e instanceof XMLStreamException) {
      return failure(
          ErrorCode.UNREACHABLE, service, "sent a broken answer: " + firstLine(e.getMessage()), e);
    } else if (e instanceof UnknownHostException) {
      return failure(
          ErrorCode.UNREACHABLE,
          service,
          "cannot be queried: there is no host " + endpoint.getHost() + "; is the region right?",
          e);
    } else if (e instanceof IOException) {
      String kind = e.getClass().getSimpleName().replaceAll("Exception$", "");
      String reason = e.getMessage() == null ? kind : kind + ": " + firstLine(e.getMessage());
      return failure(ErrorCode.UNREACHABLE, service, "cannot be queried: " + reason, e);
    }
    // The credentials contain a character that is invalid in a header. Omit the exception, because
    // its message quotes that secret header.
    return failure(
        ErrorCode.BAD_CONFIGURATION,
        service,
        "cannot be queried: the credentials have an invalid character, perhaps a line break;"
            + " correct them",
        null);
  }

  private boolean isLate() {
    return System.nanoTime() - endNanos > 0;
  }

  private HttpExecuteResponse send(AwsService service, URI endpoint, Map<String, String> form)
      throws IOException {
    byte[] body =
        form.entrySet().stream()
            .map(p -> encoded(p.getKey()) + "=" + encoded(p.getValue()))
            .collect(Collectors.joining("&"))
            .getBytes(StandardCharsets.UTF_8);
    ContentStreamProvider payload = () -> new ByteArrayInputStream(body);
    SdkHttpRequest request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(endpoint)
            .putHeader("Content-Type", FORM)
            .putHeader("Content-Length", Integer.toString(body.length))
            .build();
    SignedRequest signed =
        signer.sign(r ->
            r.identity(credentials)
                .request(request)
                .payload(payload)
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service.signingName())
                .putProperty(AwsV4HttpSigner.REGION_NAME, region));
    return http()
        .prepareRequest(
            HttpExecuteRequest.builder()
                .request(signed.request())
                .contentStreamProvider(signed.payload().orElse(payload))
                .build())
        .call();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  /**
   * Returns the parsed body; empty if there is none, or if the body of an error cannot be parsed.
   */
  private Optional<Xml> body(HttpExecuteResponse response) throws IOException, XMLStreamException {
    if (response.responseBody().isEmpty()) {
      return Optional.empty();
    }
    try (InputStream in = response.responseBody().get()) {
      return Optional.of(Xml.read(new ByteArrayInputStream(bytes(in))));
    } catch (XMLStreamException e) {
      if (response.httpResponse().isSuccessful()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Reads a response body. Fails if it is too large, or if the deadline passes. */
  private byte[] bytes(InputStream in) throws IOException {
    ByteArrayOutputStream taken = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 16];
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      taken.write(buffer, 0, count);
      if (taken.size() > LARGEST) {
        throw new IOException("the answer is larger than " + LARGEST + " bytes");
      }
      if (isLate() || Thread.currentThread().isInterrupted()) {
        throw new SocketTimeoutException("the response timed out");
      }
    }
    return taken.toByteArray();
  }

  private E2dException refused(
      AwsService service, HttpExecuteResponse response, Optional<Xml> answer) {
    AwsErrors refusal =
        AwsErrors.of(
            response.httpResponse().statusCode(),
            answer,
            response.httpResponse().firstMatchingHeader("Date"),
            Instant.now());
    if (refusal.isOfCredentials()) {
      platform.forgetCredentials();
    }
    return failure(refusal.code(), service, refusal.words(), new AwsErrors.Code(answer));
  }

  private static String firstLine(String text) {
    return text == null ? "" : text.lines().findFirst().orElse("");
  }

  private E2dException failure(ErrorCode code, AwsService service, String what, Exception cause) {
    return new E2dException(
        code,
        "discovery.aws",
        service.signingName(),
        "Amazon's " + service.label() + " in region " + region + " " + what,
        cause);
  }

  @Override
  public void close() {
    if (http != null) {
      http.close();
    }
  }
}
