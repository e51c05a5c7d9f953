package sh.crit.e2d.spi.http;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;

/** A request body that records progress whenever the connection asks for more of it. */
record RequestBody(BodyPublisher body, RequestTimeout progress) implements BodyPublisher {
  /** Returns the same request, with a body that reports its progress to the given timeout. */
  static HttpRequest watched(HttpRequest request, RequestTimeout limit) {
    return request
        .bodyPublisher()
        .map(body ->
            HttpRequest.newBuilder(request, (name, value) -> true)
                .method(request.method(), new RequestBody(body, limit))
                .build())
        .orElse(request);
  }

  @Override
  public long contentLength() {
    return body.contentLength();
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
    body.subscribe(new Watching(subscriber, progress));
  }

  private record Watching(Flow.Subscriber<? super ByteBuffer> taker, RequestTimeout progress)
      implements Flow.Subscriber<ByteBuffer> {
    @Override
    public void onSubscribe(Flow.Subscription given) {
      taker.onSubscribe(
          new Flow.Subscription() {
            @Override
            public void request(long count) {
              progress.moved();
              given.request(count);
            }

            @Override
            public void cancel() {
              given.cancel();
            }
          });
    }

    @Override
    public void onNext(ByteBuffer bytes) {
      taker.onNext(bytes);
    }

    @Override
    public void onError(Throwable failure) {
      taker.onError(failure);
    }

    @Override
    public void onComplete() {
      taker.onComplete();
    }
  }
}
