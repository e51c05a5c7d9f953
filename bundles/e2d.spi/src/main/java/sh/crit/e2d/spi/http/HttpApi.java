package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.Backoff;

/**
 * A client for a cloud's HTTP API. It behaves as e2d requires of plugins.
 *
 * <p><b>Lifecycle.</b> Needs no resources before its first request; {@link #close} aborts running
 * requests and rejects new ones. <b>Threading.</b> Safe for several threads. <b>Errors.</b> A
 * response of any status is returned as a {@link Reply}. If there is no response, an {@link
 * E2dException} with UNREACHABLE is thrown. Its message has the URL without the query, which may be
 * a secret. Redirects are not followed, because they could send the token to another server. {@link
 * Proxies} selects the proxy. <b>Cancellation.</b> An interrupt aborts a request with CANCELLED,
 * and the thread stays interrupted.
 */
public final class HttpApi implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(45);
  private static final Duration ENDLESS = Duration.ofDays(1000);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
  private static final int ATTEMPTS = 5;
  private static final int PATIENT_ATTEMPTS = 10;
  // The first pause between attempts is the timeout divided by this number, which gives half a
  // second by default. Each further pause doubles, up to 60 times the first.
  private static final int PAUSES = 90;

  private final String operation;
  private final Duration timeout;
  private final Proxies proxies;
  private final Set<ResponseBody> running = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final RetryAfter pauses = new RetryAfter(System::nanoTime);
  private final LazyHttpClient client;
  private volatile Runnable counter = () -> {};

  /** Creates a download's request, with a valid token. Called again for each new connection. */
  @ConsumerType
  public interface Source {
    /** The request for the whole object; not null. */
    HttpRequest request() throws E2dException;
  }

  /** Creates a download's range request, with a valid token. Called for each new connection. */
  @ConsumerType
  public interface Ranges {
    /** Returns the request with the given value in its {@code Range} header; not null. */
    HttpRequest request(String range) throws E2dException;
  }

  /** Converts a response that lacks the requested content to an error. */
  @ConsumerType
  public interface Refusal {
    /** The error; never null. */
    E2dException of(Reply reply);
  }

  /**
   * @param operation the operation name for errors, for example {@code discovery.hetzner}
   */
  public HttpApi(String operation) {
    this(operation, TIMEOUT);
  }

  /**
   * @param timeout how long a request may make no progress; the default is 45 seconds. For long
   *     polling, it must be longer than the server's own timeout
   */
  public HttpApi(String operation, Duration timeout) {
    this(operation, timeout, Proxies.ofEnvironment());
  }

  /**
   * @param proxies the proxies to use instead of those in this process's environment
   */
  public HttpApi(String operation, Proxies proxies) {
    this(operation, TIMEOUT, proxies);
  }

  HttpApi(String operation, Duration timeout, Proxies proxies) {
    this(operation, timeout, proxies, new LazyHttpClient(proxies, timeout));
  }

  private HttpApi(String operation, Duration timeout, Proxies proxies, LazyHttpClient client) {
    this.operation = operation;
    this.timeout = timeout;
    this.proxies = proxies;
    this.client = client;
  }

  /**
   * Returns a client that shares this one's connections and threads, but is closed independently.
   */
  public HttpApi share() {
    return new HttpApi(operation, timeout, proxies, client);
  }

  /** Runs the callback for each request that this client sends from now on, including retries. */
  public void countRequests(Runnable each) {
    counter = each;
  }

  /**
   * Trusts these CAs from now on, instead of Java's. Call it again to pick up changes of the file.
   *
   * @param certificates a PEM file
   * @throws E2dException BAD_CONFIGURATION if it cannot be read or has no certificate
   */
  public void trust(Path certificates) throws E2dException {
    client.trust(certificates);
  }

  /**
   * Reads an API's URL from an environment variable, or uses {@code usual} if the variable is not
   * set.
   *
   * @param key the variable's name. Errors contain the name but not the value, which may include a
   *     password
   * @return the URL without a trailing slash
   * @throws E2dException BAD_CONFIGURATION if the URL is not {@code http(s)://HOST[:PORT][/PATH]}
   */
  public static String endpoint(Map<String, String> environment, String key, String usual)
      throws E2dException {
    return Variables.endpoint(key, environment.getOrDefault(key, usual));
  }

  /**
   * Begins a request with a bearer token.
   *
   * @param key the name of the token's environment variable, for error messages
   * @param token may be null
   * @throws E2dException BAD_CONFIGURATION if the token is missing or invalid
   */
  public static HttpRequest.Builder authorized(String url, String key, String token)
      throws E2dException {
    if (token == null || token.isBlank()) {
      throw refused(key, "is not set; it must contain a token");
    }
    if (!token.strip().matches("[!-~]+")) {
      throw refused(key, "does not contain a valid token");
    }
    return HttpRequest.newBuilder(URI.create(url))
        .header("Authorization", "Bearer " + token.strip());
  }

  /** Encodes a text for one segment of a path or one value of a query. */
  public static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  static E2dException refused(String key, String why) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "http.request", key, key + ": " + why);
  }

  /**
   * Sends a request once. Meant for discovery, where the caller retries. After a 429 or 503 with
   * {@code Retry-After}, further calls for the same address return that response without sending a
   * request, until the given time has passed, but for at most ten minutes.
   *
   * @param deadline the time limit for the request and the whole response
   * @return a response of any status
   */
  public Reply ask(HttpRequest request, Duration deadline) throws E2dException {
    Optional<Reply> refusal = pauses.refusal(shown(request.uri()));
    if (refusal.isPresent()) {
      return refusal.get();
    }
    try {
      Reply reply = Replies.whole(send(request, deadline), false);
      pauses.note(shown(request.uri()), reply);
      return reply;
    } catch (IOException e) {
      throw failure(request, e);
    }
  }

  /**
   * Sends a request, and retries it if there is no response or a temporary error (408, 429 or 5xx).
   * Makes up to five attempts, with pauses that honour {@code Retry-After} for up to 30 seconds. An
   * attempt is not aborted as long as it makes progress. Meant for storage; the request must be
   * safe to repeat.
   *
   * @return a response of any status, which may be a temporary error if the last attempt had one
   */
  public Reply call(HttpRequest request) throws E2dException {
    return call(request, status -> false);
  }

  /**
   * Sends a request with retries. If {@code away} matches a response's status, the server counts as
   * temporarily unavailable, and the retries continue for up to two minutes.
   */
  Reply call(HttpRequest request, IntPredicate away) throws E2dException {
    return attempts(request, away, Replies::whole);
  }

  /**
   * Reads immutable content, for example one version of an object. If a connection breaks, a new
   * one continues at the same position.
   *
   * @param source creates the requests, to which a {@code Range} header is added
   * @param offset the position of the first byte
   * @param end the total length; if there is less content, the stream ends with an error
   * @param refusal converts a response without the content to an error
   * @return a stream that the caller must close. No request is sent if there is nothing to read
   */
  public InputStream read(Source source, long offset, long end, Refusal refusal)
      throws E2dException {
    return read(source, offset, end, headers -> true, refusal);
  }

  /**
   * Reads immutable content from a server that may not enforce {@code If-Match}.
   *
   * @param same tests whether a response has the wanted version; if not, the response is treated as
   *     status 412
   */
  public InputStream read(
      Source source, long offset, long end, Predicate<HttpHeaders> same, Refusal refusal)
      throws E2dException {
    return stream(range -> with(source.request(), "Range", range), offset, end, same, refusal);
  }

  /** The same as {@link #read}, for requests whose signature covers the range. */
  public InputStream readRanges(Ranges source, long offset, long end, Refusal refusal)
      throws E2dException {
    return stream(source, offset, end, headers -> true, refusal);
  }

  private InputStream stream(
      Ranges source, long offset, long end, Predicate<HttpHeaders> same, Refusal refusal)
      throws E2dException {
    String url = shown(source.request("bytes=0-").uri());
    return new ResumingStream(
        url, at -> open(source.request("bytes=" + at + "-"), at, same, refusal), offset, end);
  }

  private static HttpRequest with(HttpRequest request, String header, String value) {
    return HttpRequest.newBuilder(request, (n, v) -> true).setHeader(header, value).build();
  }

  private InputStream open(
      HttpRequest ranged, long position, Predicate<HttpHeaders> same, Refusal refusal)
      throws E2dException {
    return attempts(
        ranged,
        status -> false,
        (response, repeated) -> {
          boolean wanted =
              response.statusCode() == 206 || (response.statusCode() == 200 && position == 0);
          if (!wanted) {
            throw refusal.of(Replies.whole(response, repeated));
          }
          if (!same.test(response.headers())) {
            response.body().close();
            throw refusal.of(new Reply(412, response.headers(), "", repeated));
          }
          return response.body();
        });
  }

  private interface Use<T> {
    T of(HttpResponse<ResponseBody> response, boolean repeated) throws IOException, E2dException;
  }

  private <T> T attempts(HttpRequest request, IntPredicate away, Use<T> use) throws E2dException {
    boolean unclear = false;
    int last = ATTEMPTS;
    Duration first = timeout.dividedBy(PAUSES);
    for (int attempt = 1; ; attempt++) {
      Duration pause = new Backoff(first, first.multipliedBy(60)).after(attempt);
      try {
        HttpResponse<ResponseBody> response = send(request, ENDLESS);
        int status = response.statusCode();
        last = away.test(status) ? PATIENT_ATTEMPTS : last;
        boolean passing = away.test(status) || status == 408 || status == 429 || status / 100 == 5;
        if (!passing || attempt == last) {
          return use.of(response, unclear);
        }
        // A failed attempt may have had an effect on the server, unless it was rate-limited.
        unclear |= status != 429;
        response.body().close();
        Duration asked = RetryAfter.of(response.headers(), MAX_PAUSE);
        pause = asked.compareTo(pause) > 0 ? asked : pause;
      } catch (IOException e) {
        E2dException failure = failure(request, e);
        if (attempt == last || failure.code() != ErrorCode.UNREACHABLE) {
          throw failure;
        }
        unclear = true;
      }
      pause(request, pause);
    }
  }

  private void pause(HttpRequest request, Duration pause) throws E2dException {
    try {
      if (closing.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        throw closed(request);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(request, new IOException("interrupted", e));
    }
  }

  /** Adds the proxy's credentials. The JDK sends them only to the proxy, and not to the server. */
  private HttpRequest withLogin(HttpRequest request) {
    return proxies
        .authorization(request.uri())
        .map(login -> with(request, "Proxy-Authorization", login))
        .orElse(request);
  }

  private HttpResponse<ResponseBody> send(HttpRequest request, Duration deadline)
      throws IOException, E2dException {
    RequestTimeout limit = new RequestTimeout(timeout, deadline);
    ResponseBody body = new ResponseBody(limit, running::remove);
    running.add(body);
    counter.run();
    CompletableFuture<HttpResponse<ResponseBody>> answer =
        client.get().sendAsync(RequestBody.watched(withLogin(request), limit), info -> body);
    body.of(answer);
    try {
      // The request is already registered, so a concurrent close() either cancels it or is seen by
      // this check.
      if (isClosed()) {
        throw closed(request);
      }
      return waited(answer, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (CancellationException e) {
      throw closed(request);
    } catch (ExecutionException e) {
      throw new IOException(FailureWords.of(e.getCause()), e.getCause());
    } finally {
      if (!answer.isDone() || answer.isCompletedExceptionally()) {
        body.close();
      }
    }
  }

  private static <T> T waited(CompletableFuture<T> answer, RequestTimeout limit)
      throws IOException, InterruptedException, ExecutionException {
    while (true) {
      try {
        return answer.get(Math.max(1, limit.leftNanos()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (limit.leftNanos() <= 0) {
          throw new IOException("no answer in time", e);
        }
      }
    }
  }

  private boolean isClosed() {
    return closing.getCount() == 0;
  }

  private E2dException closed(HttpRequest request) {
    String url = shown(request.uri());
    return new E2dException(ErrorCode.FAILED, operation, url, url + ": the client is closed");
  }

  private E2dException failure(HttpRequest request, IOException e) {
    if (isClosed()) {
      return closed(request);
    }
    boolean interrupted = Thread.currentThread().isInterrupted();
    String url = shown(request.uri());
    return new E2dException(
        interrupted ? ErrorCode.CANCELLED : ErrorCode.UNREACHABLE,
        operation,
        url,
        url + (interrupted ? ": interrupted" : ": request failed: " + FailureWords.of(e)),
        e);
  }

  private static String shown(URI uri) {
    String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
    return uri.getScheme() + "://" + uri.getHost() + port + uri.getPath();
  }

  @Override
  public void close() {
    closing.countDown();
    running.forEach(ResponseBody::close);
  }
}
