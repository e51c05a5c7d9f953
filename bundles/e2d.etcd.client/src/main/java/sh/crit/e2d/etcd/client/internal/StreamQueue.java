package sh.crit.e2d.etcd.client.internal;

import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes the messages of a stream from the network thread to one reader. The queue has no size
 * limit of its own, and relies on the stream's flow control.
 */
final class StreamQueue<T> {
  private final BlockingQueue<Optional<T>> parts = new LinkedBlockingQueue<>();
  private final AtomicReference<Status> end = new AtomicReference<>();
  private boolean drained;

  void add(T part) {
    parts.add(Optional.of(part));
  }

  /** Ends the stream after the parts already queued. Only the first call sets the status. */
  void end(Status status) {
    end.compareAndSet(null, status);
    parts.add(Optional.empty());
  }

  /**
   * Waits for the next part; empty when the stream has ended normally.
   *
   * @throws StatusRuntimeException if the stream failed, no data arrived in time, or the thread was
   *     interrupted
   */
  Optional<T> take(Duration silence) {
    try {
      Optional<T> part =
          drained
              ? Optional.empty()
              : Optional.ofNullable(parts.poll(silence.toNanos(), TimeUnit.NANOSECONDS))
                  .orElseThrow(Status.DEADLINE_EXCEEDED::asRuntimeException);
      drained = part.isEmpty();
      if (drained && !end.get().isOk()) {
        throw end.get().asRuntimeException();
      }
      return part;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withCause(e).asRuntimeException();
    }
  }
}
