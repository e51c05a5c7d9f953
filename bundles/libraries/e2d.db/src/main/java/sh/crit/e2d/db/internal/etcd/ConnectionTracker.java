package sh.crit.e2d.db.internal.etcd;

import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds a random ID that changes with every reconnect, so that callers can detect that etcd may
 * have been restored. Thread-safe.
 *
 * <p>A gRPC proxy keeps the connection open during a restore, so the ID also changes if a response
 * header reveals a restore.
 */
final class ConnectionTracker {
  /** After this long without a response, etcd may have been restored. No restore is faster. */
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final SecureRandom random = new SecureRandom();

  /** The channels that have stayed connected since they answered. */
  private final Set<ManagedChannel> connected = ConcurrentHashMap.newKeySet();

  private volatile int id = random.nextInt();

  /** The latest linearizable response; null before the first one. */
  private volatile Response latest;

  private record Response(ResponseHeader header, long nanos) {}

  int id() {
    return id;
  }

  void renew() {
    id = random.nextInt();
  }

  boolean isConnected(ManagedChannel channel) {
    return connected.contains(channel);
  }

  void renewUnlessConnected(ManagedChannel channel) {
    if (!isConnected(channel)) {
      renew();
    }
  }

  void answered(ManagedChannel channel) {
    renewUnlessConnected(channel);
    if (connected.add(channel)) {
      channel.notifyWhenStateChanged(ConnectivityState.READY, () -> connected.remove(channel));
    }
  }

  /** Whether etcd may have been restored since its latest response. */
  boolean isIdle() {
    Response last = latest;
    return last == null || System.nanoTime() - last.nanos() > IDLE_NANOS;
  }

  /**
   * Makes a linearizable call, and changes the ID if its response header, compared with an earlier
   * one, reveals a restore.
   */
  <T> T track(Supplier<T> call, Function<T, ResponseHeader> headerOf) {
    Response earlier = latest;
    T response = call.get();
    ResponseHeader header = headerOf.apply(response);
    if (earlier != null && !Revisions.isContinuous(earlier.header(), header)) {
      renew();
    }
    latest = new Response(header, System.nanoTime());
    return response;
  }
}
