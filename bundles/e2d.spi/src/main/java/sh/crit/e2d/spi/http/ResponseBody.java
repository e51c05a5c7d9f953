package sh.crit.e2d.spi.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The body of a response. Unlike the JDK's own stream, it lets a read time out if no data arrives,
 * and lets a read be interrupted. Data is only requested from the connection as it is read.
 */
final class ResponseBody extends InputStream implements BodySubscriber<ResponseBody> {
  /**
   * An event from the connection: some bytes, a failure, or, with neither, the end of the stream.
   */
  private record Arrival(List<ByteBuffer> bytes, Throwable failure) {
    boolean isEnd() {
      return bytes.isEmpty();
    }
  }

  private final RequestTimeout limit;
  private final Consumer<ResponseBody> ended;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final Deque<ByteBuffer> current = new ArrayDeque<>();
  private volatile Flow.Subscription subscription;
  private volatile Future<?> answer;
  private volatile boolean closed;
  private Arrival end;

  /**
   * @param ended called when the body is closed
   */
  ResponseBody(RequestTimeout limit, Consumer<ResponseBody> ended) {
    this.limit = limit;
    this.ended = ended;
  }

  /** Sets the request that is cancelled when this body is closed. */
  void of(Future<?> given) {
    answer = given;
  }

  @Override
  public CompletionStage<ResponseBody> getBody() {
    return CompletableFuture.completedStage(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    if (closed) {
      given.cancel();
    } else {
      given.request(1);
    }
  }

  @Override
  public void onNext(List<ByteBuffer> bytes) {
    arrivals.add(new Arrival(bytes, null));
  }

  @Override
  public void onError(Throwable failure) {
    arrivals.add(new Arrival(List.of(), failure));
  }

  @Override
  public void onComplete() {
    arrivals.add(new Arrival(List.of(), null));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    while (current.isEmpty() || !current.peek().hasRemaining()) {
      if (current.poll() == null && !arrived()) {
        return -1;
      }
    }
    int count = Math.min(length, current.peek().remaining());
    current.peek().get(bytes, offset, count);
    return count;
  }

  private boolean arrived() throws IOException {
    Arrival next = end == null ? next() : end;
    if (!next.isEnd()) {
      current.addAll(next.bytes());
      subscription.request(1);
      return true;
    }
    end = next;
    if (next.failure() != null) {
      throw new IOException(FailureWords.of(next.failure()), next.failure());
    }
    return false;
  }

  private Arrival next() throws IOException {
    // Restart the timeout, because the time between reads does not count towards it.
    limit.moved();
    try {
      while (limit.leftNanos() > 0) {
        Arrival next = arrivals.poll(limit.leftNanos(), TimeUnit.NANOSECONDS);
        if (next != null) {
          return next;
        }
      }
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    }
    close();
    throw new IOException("no more data arrived in time");
  }

  /**
   * Closes the body and, unless everything was read, the connection. Aborts a read by another
   * thread.
   */
  @Override
  public void close() {
    closed = true;
    ended.accept(this);
    if (answer != null) {
      answer.cancel(true);
    }
    if (subscription != null) {
      subscription.cancel();
    }
    arrivals.add(new Arrival(List.of(), new IOException("closed")));
  }
}
