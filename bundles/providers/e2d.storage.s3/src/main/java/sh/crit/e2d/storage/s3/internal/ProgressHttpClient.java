package sh.crit.e2d.storage.s3.internal;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * The JDK's HTTP client with two additions. First, a request times out if the server stops
 * accepting the request body; the JDK has a timeout only for reading. Second, an interrupt aborts a
 * request; the JDK's sockets ignore interrupts. Each backup store has its own client, which counts
 * and aborts only that store's requests.
 */
final class ProgressHttpClient implements SdkHttpClient {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressHttpClient.class);
  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final ThreadLocal<ProgressHttpClient> CURRENT = new ThreadLocal<>();

  private final SdkHttpClient wrapped;
  private final Duration timeout;
  private final Set<WatchedRequest> running = ConcurrentHashMap.newKeySet();
  private final Loop watch = new Loop("the S3 request watchdog", Loop.BRIEF, LOG::error);
  private volatile Runnable counter = () -> {};

  /**
   * The HTTP client that is given to the SDK clients, which all stores share. It delegates to the
   * ProgressHttpClient of the store that is making the call on the current thread.
   */
  static final class OfCaller implements SdkHttpClient {
    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
      return CURRENT.get().prepareRequest(request);
    }

    @Override
    public void close() {}
  }

  ProgressHttpClient(Duration timeout, S3Connection shared) {
    this.timeout = timeout;
    Duration connect = CONNECT.compareTo(timeout) < 0 ? CONNECT : timeout;
    this.wrapped = S3HttpService.client(shared.proxies(), shared.authority(), connect, timeout);
    watch.start("e2d-s3-progress", POLL_INTERVAL, POLL_INTERVAL, this::abortIfStalled);
  }

  /**
   * Runs calls of a shared SDK client so that their requests go through this HTTP client. A
   * thread-local suffices, because the SDK sends its requests on the calling thread.
   */
  <T> T during(Supplier<T> calls) {
    CURRENT.set(this);
    try {
      return calls.get();
    } finally {
      CURRENT.remove();
    }
  }

  private void abortIfStalled() {
    long now = System.nanoTime();
    running.forEach(r -> r.abortIfStalled(now, timeout));
  }

  void countRequests(Runnable each) {
    counter = each;
  }

  void abortAll() {
    running.forEach(WatchedRequest::abort);
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    counter.run();
    return new WatchedRequest(request, wrapped::prepareRequest, running::add, running::remove);
  }

  @Override
  public String clientName() {
    return wrapped.clientName();
  }

  @Override
  public void close() {
    watch.close();
    wrapped.close();
  }
}
