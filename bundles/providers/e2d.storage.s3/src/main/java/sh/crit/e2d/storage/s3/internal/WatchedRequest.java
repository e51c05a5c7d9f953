package sh.crit.e2d.storage.s3.internal;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpMethod;

/** A request that is monitored for stalls and interrupts until its response body ends. */
final class WatchedRequest implements ExecutableHttpRequest {
  private final ExecutableHttpRequest wrapped;
  private final Consumer<WatchedRequest> started;
  private final Consumer<WatchedRequest> ended;
  private volatile long movedNanos;
  private volatile boolean sending;
  private volatile Thread thread;

  WatchedRequest(
      HttpExecuteRequest request,
      Function<HttpExecuteRequest, ExecutableHttpRequest> preparer,
      Consumer<WatchedRequest> started,
      Consumer<WatchedRequest> ended) {
    this.started = started;
    this.ended = ended;
    // Remove the Expect header. If a server does not support it, the JDK waits five seconds for a
    // 100 Continue response.
    HttpExecuteRequest.Builder copy =
        HttpExecuteRequest.builder()
            .request(request.httpRequest().copy(r -> r.removeHeader("Expect")));
    request.metricCollector().ifPresent(copy::metricCollector);
    if (request.httpRequest().method() == SdkHttpMethod.PUT) {
      // Give every PUT at least an empty body. Without a body the JDK sends no Content-Length, and
      // Ceph then refuses to copy a part.
      copy.contentStreamProvider(InputStream::nullInputStream);
    }
    request
        .contentStreamProvider()
        .ifPresent(p -> copy.contentStreamProvider(() -> new Sent(p.newStream())));
    this.wrapped = preparer.apply(copy.build());
  }

  @Override
  public HttpExecuteResponse call() throws IOException {
    thread = Thread.currentThread();
    movedNanos = System.nanoTime();
    started.accept(this);
    Optional<AbortableInputStream> body = Optional.empty();
    try {
      HttpExecuteResponse response = wrapped.call();
      body = response.responseBody();
      return body.isEmpty() ? response : watched(response, body.get());
    } finally {
      thread = null;
      if (body.isEmpty()) {
        ended.accept(this);
      }
    }
  }

  private HttpExecuteResponse watched(HttpExecuteResponse response, AbortableInputStream body) {
    return HttpExecuteResponse.builder()
        .response(response.httpResponse())
        .responseBody(
            AbortableInputStream.create(
                new Received(body),
                () -> {
                  ended.accept(this);
                  body.abort();
                }))
        .build();
  }

  @Override
  public void abort() {
    wrapped.abort();
  }

  /**
   * Aborts the request when its thread was interrupted, or when sending makes no progress. Reading
   * has its own timeout.
   */
  void abortIfStalled(long nowNanos, Duration timeout) {
    Thread waiting = thread;
    boolean interrupted = waiting != null && waiting.isInterrupted();
    if (interrupted || (sending && nowNanos - movedNanos > timeout.toNanos())) {
      sending = false;
      abort();
    }
  }

  /** The request's body. Records when sending last made progress. */
  private final class Sent extends FilterInputStream {
    Sent(InputStream in) {
      super(in);
    }

    private int moved(int count) {
      movedNanos = System.nanoTime();
      sending = count >= 0;
      return count;
    }

    @Override
    public int read() throws IOException {
      int one = super.read();
      moved(one);
      return one;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return moved(super.read(bytes, offset, length));
    }
  }

  /**
   * The response body. Reports the end of the request when the body ends or is closed. Each read
   * records its thread for the interrupt check, because it may differ from the thread that made the
   * request.
   */
  private final class Received extends FilterInputStream {
    Received(InputStream in) {
      super(in);
    }

    private int moved(int count) {
      if (count < 0) {
        ended.accept(WatchedRequest.this);
      }
      return count;
    }

    @Override
    public int read() throws IOException {
      thread = Thread.currentThread();
      try {
        return moved(super.read());
      } finally {
        thread = null;
      }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      thread = Thread.currentThread();
      try {
        return moved(super.read(bytes, offset, length));
      } finally {
        thread = null;
      }
    }

    @Override
    public void close() throws IOException {
      ended.accept(WatchedRequest.this);
      super.close();
    }
  }
}
