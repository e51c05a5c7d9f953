package sh.crit.e2d.etcd.client.internal;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;
import sh.crit.e2d.transport.EtcdUser;

/**
 * jetcd's client for one member, with its connection. It serves one caller at a time; any thread
 * may close it.
 *
 * <p>jetcd's builder offers no deadlines, no socket options, and no channel for the generated
 * stubs. So an interceptor sends jetcd's calls over a channel of {@link NettyTransport}, and the
 * channel that jetcd builds never connects.
 */
public final class MemberClient implements AutoCloseable {

  /** A placeholder for the member wherever jetcd requires an endpoint. It is not a real address. */
  public static final String TARGET = "ip://member/";

  /** If this process stalls for longer than this, a timeout is not blamed on the member. */
  private static final Duration OWN_DELAY = Duration.ofMillis(500);

  private final ManagedChannel connection;
  private final Channel channel;
  private final Client jetcd;
  private final boolean tls;
  private volatile NioSocketChannel socket;
  private volatile Channel route;
  private volatile Optional<Deadline> deadline = Optional.empty();
  private volatile boolean answered;

  /** Resolves the member's host name. The connection is opened by the first call. */
  MemberClient(
      NettyTransport transport,
      Endpoint to,
      PemFiles pem,
      EtcdUser user,
      Deadline limit,
      NettyTransport.Use use)
      throws IOException, E2dException {
    tls = to.tls();
    connection = transport.channel(to, pem, limit, use, opened -> socket = opened).build();
    channel = ClientInterceptors.intercept(connection, user, this::limited);
    route = channel;
    jetcd =
        Client.builder()
            .target(TARGET)
            .loadBalancerPolicy("pick_first")
            .interceptor(this::routed)
            .executorService(MoreExecutors.newDirectExecutorService())
            .retryMaxAttempts(0)
            .waitForReady(false)
            .build();
  }

  private <Q, R> ClientCall<Q, R> routed(
      MethodDescriptor<Q, R> method, CallOptions options, Channel unused) {
    return route.newCall(method, options);
  }

  /**
   * Adds the deadline to a call, and lifts the size limit for KV responses, so that any key or
   * value that etcd accepted can be read.
   */
  private <Q, R> ClientCall<Q, R> limited(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    CallOptions timed =
        deadline
            .filter(end -> options.getDeadline() == null)
            .map(end -> options.withDeadlineAfter(end.leftNanos(), TimeUnit.NANOSECONDS))
            .orElse(options);
    boolean keys = KVGrpc.SERVICE_NAME.equals(method.getServiceName());
    return next.newCall(method, keys ? timed.withMaxInboundMessageSize(Integer.MAX_VALUE) : timed);
  }

  /** Returns the channel for generated stubs, which make the calls that jetcd's client lacks. */
  public Channel channel() {
    return channel;
  }

  /** Starts receiving a snapshot. The client must not be used for other calls afterwards. */
  synchronized void snapshot(SnapshotFlow flow) {
    route = ClientInterceptors.intercept(channel, flow);
    openJetcd().getMaintenanceClient().snapshot(flow);
  }

  private synchronized <T> CompletableFuture<T> start(Function<Client, CompletableFuture<T>> call) {
    return call.apply(openJetcd());
  }

  /**
   * Returns jetcd's client. Fails if it is closed, because it would then rebuild its channel and
   * leak it.
   */
  private Client openJetcd() {
    if (connection.isShutdown()) {
      throw Status.UNAVAILABLE.withDescription(EtcdErrors.ENDED).asRuntimeException();
    }
    return jetcd;
  }

  /** Runs calls that share one deadline. */
  <T> T until(Deadline end, Function<MemberClient, T> calls) {
    deadline = Optional.of(end);
    try {
      T answer = calls.apply(this);
      answered = true;
      return answer;
    } catch (StatusRuntimeException e) {
      // Report any failure after the deadline as a timeout. The member receives the deadline too,
      // and reports its expiry with various errors.
      throw (end.hasPassed() ? Status.DEADLINE_EXCEEDED : explained(e.getStatus()))
          .asRuntimeException();
    } finally {
      deadline = Optional.empty();
    }
  }

  /** Adds the likely cause to a failure on a TLS connection on which no call has succeeded yet. */
  Status explained(Status failure) {
    return tls && !answered ? EtcdErrors.beforeFirstAnswer(failure) : failure;
  }

  /**
   * Makes a call through jetcd, and waits for its answer.
   *
   * @throws StatusRuntimeException as a blocking stub does
   */
  public <T> T await(Function<Client, CompletableFuture<T>> call) {
    try {
      return start(call).get(deadline.orElseThrow().leftNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw EtcdErrors.ofJetcd(e.getCause()).asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED.withCause(e).asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withCause(e).asRuntimeException();
    }
  }

  /**
   * Checks whether the member responds, by requesting its status without credentials. Returns
   * UNKNOWN if a failure may be the fault of this process.
   *
   * <p>If etcd requires a login, it refuses the request without reading its database, so the
   * refusal does not rule out a hang. The method then requests a watch, which etcd refuses only
   * after reading its current revision.
   */
  Reaction reaction(Duration time) {
    Deadline punctual = Deadline.after(time.plus(OWN_DELAY));
    CallOptions timed = CallOptions.DEFAULT.withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS);
    try {
      if (!returnsStatus(timed)) {
        askForWatch(timed);
      }
      return Reaction.ANSWER;
    } catch (StatusRuntimeException e) {
      // A failure in the last tenth of the time is treated as a timeout, because the member knows
      // the deadline and may end the call just before it.
      boolean early = punctual.leftNanos() > OWN_DELAY.plus(time.dividedBy(10)).toNanos();
      if (early || !isListening() || punctual.hasPassed()) {
        return Reaction.UNKNOWN;
      }
      return isConnected() ? Reaction.STUCK : Reaction.SILENCE;
    }
  }

  private boolean returnsStatus(CallOptions timed) {
    try {
      ClientCalls.blockingUnaryCall(
          connection, MaintenanceGrpc.getStatusMethod(), timed, StatusRequest.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException e) {
      if (isConnected() && EtcdErrors.isAnswer(e.getStatus())) {
        return false;
      }
      throw e;
    }
  }

  /** Requests a watch and waits for the first response. The watch is cancelled at the deadline. */
  private void askForWatch(CallOptions timed) {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFrom(MemberCalls.NO_KEY.getBytes())))
            .build();
    if (!ClientCalls.blockingServerStreamingCall(
            connection, WatchGrpc.getWatchMethod(), timed, request)
        .hasNext()) {
      throw Status.UNAVAILABLE.withDescription(EtcdErrors.ENDED).asRuntimeException();
    }
  }

  /** Whether the socket is connected, and the thread that reads from it is responsive. */
  private boolean isListening() {
    NioSocketChannel open = socket;
    return open != null
        && open.isActive()
        && open.eventLoop().submit(() -> {}).awaitUninterruptibly(OWN_DELAY.toMillis());
  }

  boolean isConnected() {
    return connection.getState(false) == ConnectivityState.READY;
  }

  boolean hasEnded() {
    return connection.isTerminated();
  }

  boolean awaitEnd(Deadline end) throws InterruptedException {
    return connection.awaitTermination(end.leftNanos(), TimeUnit.NANOSECONDS);
  }

  /** Cancels all calls. A request that has not reached the member by now never will. */
  @Override
  public synchronized void close() {
    connection.shutdownNow();
    Optional.ofNullable(socket).ifPresent(NettyTransport::reset);
    jetcd.close();
  }
}
