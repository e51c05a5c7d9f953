package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/**
 * Receives a snapshot only as fast as the caller reads it. jetcd would request the next gRPC
 * message as soon as it has delivered one, so this interceptor requests the messages instead.
 */
final class SnapshotFlow implements ClientInterceptor, StreamObserver<SnapshotResponse> {

  /** The number of 32 KiB messages requested at once. Twice as many may be queued. */
  private static final int BATCH = 7;

  private final StreamQueue<SnapshotResponse> queue = new StreamQueue<>();
  private ClientCall<?, ?> call;
  private int wanted;

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> real = next.newCall(method, options);
    call = real;
    return new SimpleForwardingClientCall<>(real) {
      @Override
      public void request(int messages) {
        // Ignore jetcd's requests for more messages: only next() requests them.
      }
    };
  }

  /** Waits for the next message, as {@link StreamQueue#take} does. */
  Optional<SnapshotResponse> next(Duration silence) {
    try {
      if (wanted <= BATCH) {
        call.request(BATCH);
        wanted += BATCH;
      }
    } catch (RejectedExecutionException e) {
      queue.end(Status.UNAVAILABLE.withDescription(EtcdErrors.ENDED));
    }
    wanted--;
    return queue.take(silence);
  }

  @Override
  public void onNext(SnapshotResponse message) {
    queue.add(message);
  }

  @Override
  public void onError(Throwable failure) {
    queue.end(EtcdErrors.ofJetcd(failure));
  }

  @Override
  public void onCompleted() {
    queue.end(Status.OK);
  }
}
