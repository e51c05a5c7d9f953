package sh.crit.e2d.db.internal.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.ArgumentChecks;
import sh.crit.e2d.transport.EtcdUser;
import sh.crit.e2d.transport.GrpcStatusText;

/**
 * A blocking, thread-safe etcd client that calls any member that answers.
 *
 * <p>A failed read is retried at the next member until the timeout. A write is sent only once: if
 * there is no answer, the caller must find out whether it was applied.
 */
public final class Etcd implements AutoCloseable {
  /** The timeout of one attempt, long enough for an election; then the next member is tried. */
  private static final long ATTEMPT_MILLIS = 4000;

  private static final Duration PROBE = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS = 25;
  private static final long MAX_PAUSE_MILLIS = 400;

  /** Makes a member without a leader answer with an error, instead of not answering at all. */
  static final ClientInterceptor REQUIRE_LEADER = requireLeader();

  private final EtcdUser user;
  private final ChannelSelector channels;
  private final LearnedMembers learned;
  private final ConnectionTracker connection = new ConnectionTracker();
  private final boolean proxied;
  private final Duration timeout;
  private final AtomicInteger current = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);

  private static ClientInterceptor requireLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Creates a client, which connects when it is first used. */
  public Etcd(E2dbConfig config) {
    this.user =
        config
            .user()
            .map(each -> new EtcdUser(each.name(), each.password()))
            .orElseGet(() -> new EtcdUser("", ""));
    this.channels = new ChannelSelector(config, user);
    this.learned = new LearnedMembers(this, channels, config.fixed());
    this.proxied = config.fixed();
    this.timeout = config.timeout();
  }

  /** Returns the timeout of one operation. */
  public Duration timeout() {
    return timeout;
  }

  ChannelSelector channels() {
    return channels;
  }

  /** Returns a channel to the member that answered last, for streaming calls. */
  public ManagedChannel channel() {
    return channels.get(current.get());
  }

  /** Sends the next call to another member, after a failure on {@link #channel}. */
  public void switchAwayFrom(ManagedChannel failed) {
    int at = current.get();
    if (channels.get(at).equals(failed)) {
      current.compareAndSet(at, at + 1);
    }
    // Reconnect at once. gRPC's backoff after a refused connection is too long for a cluster with
    // only a few members, all nearby.
    failed.resetConnectBackoff();
  }

  /**
   * Returns a random ID that changes with the first call after a reconnect. Every restore changes
   * it.
   */
  public int connection() {
    return connection.id();
  }

  /** Reads a range. */
  public RangeResponse range(RangeRequest request) {
    return read((channel, millis) ->
        connection.track(() -> kv(channel, millis).range(request), RangeResponse::getHeader));
  }

  /**
   * Returns the current revision of the cluster, from a linearizable read.
   *
   * @param key any key that the user may read
   */
  public long revision(ByteString key) {
    return range(RangeRequest.newBuilder().setKey(key).setCountOnly(true).build())
        .getHeader()
        .getRevision();
  }

  /**
   * Whether a member answers within a second, for callers that must not wait for the timeout.
   *
   * @param key any key that the user may read
   */
  public boolean answers(ByteString key) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(key).setCountOnly(true).setSerializable(true).build();
    // Use a transaction, because etcd's gRPC proxy would answer a plain range request from its
    // cache.
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(Requests.range(request)).build();
    try {
      return read(PROBE, (channel, millis) -> kv(channel, millis).txn(txn)).hasHeader();
    } catch (E2dbException e) {
      if (e.reason() != Reason.UNAVAILABLE || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return false;
    }
  }

  /** Runs a transaction that is safe to apply more than once, and retries it after failures. */
  public TxnResponse repeatable(TxnRequest request) {
    return read((channel, millis) -> txn(channel, millis, request));
  }

  /**
   * Runs a transaction that is safe to apply more than once. Runs the precondition before each
   * attempt.
   */
  public TxnResponse repeatable(TxnRequest request, Runnable precondition) {
    return read((channel, millis) -> {
      connection.renewUnlessConnected(channel);
      precondition.run();
      return txn(channel, millis, request);
    });
  }

  /**
   * Runs a transaction so that it is applied at most once. The request must have at least one
   * compare.
   *
   * @param precondition runs before each attempt to send the request
   * @throws OutcomeUnknown if the transaction may have been applied, or may still be applied later
   */
  public TxnResponse once(TxnRequest request, Runnable precondition) throws OutcomeUnknown {
    Attempts attempts = new Attempts(timeout);
    while (true) {
      if (!connection.isConnected(channel()) || mayHaveStaleLogin()) {
        // Send a read first. etcd may hang on an auth token from before a restore, and a read can
        // then be retried, whereas the write cannot.
        revision(request.getCompare(0).getKey());
      }
      precondition.run();
      ManagedChannel channel = channel();
      if (!connection.isConnected(channel)) {
        attempts.next(Status.UNAVAILABLE.asRuntimeException());
        continue;
      }
      try {
        return user.call(channel, () -> txn(channel, attempts.millis(), request));
      } catch (StatusRuntimeException e) {
        switchAwayFrom(channel);
        if (CallFailures.mayBeApplied(e)) {
          throw new OutcomeUnknown(e);
        }
        throwIfRefused(e);
        if (!CallFailures.unsent(e)) {
          throw new OutcomeUnknown(e);
        }
        attempts.next(e);
      }
    }
  }

  /**
   * Whether an unnoticed restore may have invalidated the auth token. That is possible behind an
   * HTTP/2 proxy, which keeps the connection open during a restore.
   */
  private boolean mayHaveStaleLogin() {
    return proxied && user.isNamed() && connection.isIdle();
  }

  private TxnResponse txn(ManagedChannel channel, long millis, TxnRequest request) {
    Supplier<TxnResponse> call = () -> kv(channel, millis).txn(request);
    // Do not check a transaction without operations for signs of a restore, because a member
    // answers it from its own data, which may be stale.
    return request.getSuccessCount() == 0
        ? call.get()
        : connection.track(call, TxnResponse::getHeader);
  }

  /** Grants a lease for this many seconds. etcd may choose a longer time to live. */
  public LeaseGrantResponse grant(long seconds) {
    return read((channel, millis) ->
        LeaseGrpc.newBlockingStub(channel)
            .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()));
  }

  /** Returns the remaining TTL of a lease in whole seconds, which is -1 if it does not exist. */
  public LeaseTimeToLiveResponse timeToLive(long lease) {
    return read((channel, millis) ->
        LeaseGrpc.newBlockingStub(channel)
            .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()));
  }

  /** Revokes a lease, which deletes its keys. */
  public void revoke(long lease) {
    read((channel, millis) -> revoke(channel, millis, lease));
  }

  /** Revokes a lease in one attempt. If that fails, the lease is left to expire. */
  public void revokeOnce(long lease) {
    revoke(channel(), ATTEMPT_MILLIS, lease);
  }

  private static LeaseRevokeResponse revoke(ManagedChannel channel, long millis, long lease) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** Sleeps for the given time. Throws CLOSED as soon as this client is closed. */
  public void pause(long millis) {
    try {
      if (closed.await(millis, TimeUnit.MILLISECONDS)) {
        throw closed(null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dbException(Reason.UNAVAILABLE, "", "interrupted while waiting for etcd", e);
    }
  }

  /** A call to the member behind a channel. */
  private interface Call<T> {
    T at(ManagedChannel channel, long millis);
  }

  private <T> T read(Call<T> call) {
    return read(timeout, call);
  }

  private <T> T read(Duration time, Call<T> call) {
    Attempts attempts = new Attempts(time);
    while (true) {
      ManagedChannel channel = channel();
      try {
        T answer = user.call(channel, () -> call.at(channel, attempts.millis()));
        connection.answered(channel);
        learned.begin();
        return answer;
      } catch (StatusRuntimeException e) {
        switchAwayFrom(channel);
        throwIfFinal(e);
        // Treat the failure as a reconnect, because a proxy can keep the connection open while etcd
        // is down.
        connection.renew();
        reconnectIfStalled(channel, e);
        attempts.next(e);
      }
    }
  }

  /**
   * Reconnects after a timeout behind a proxy, because a load balancer can route the new connection
   * to a member that responds.
   */
  private void reconnectIfStalled(ManagedChannel channel, StatusRuntimeException failure) {
    if (proxied
        && failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
        && channel.getState(false) == ConnectivityState.READY) {
      channel.enterIdle();
    }
  }

  private void throwIfFinal(StatusRuntimeException failure) {
    if (closed.getCount() == 0) {
      throw closed(failure);
    }
    throwIfRefused(failure);
    if (Thread.currentThread().isInterrupted()) {
      throw new E2dbException(
          Reason.UNAVAILABLE, "", "interrupted while waiting for etcd", failure);
    }
  }

  private static void throwIfRefused(StatusRuntimeException failure) {
    CallFailures.refusal(failure)
        .ifPresent(refusal -> {
          throw refusal;
        });
  }

  private static E2dbException closed(Throwable cause) {
    return new E2dbException(Reason.CLOSED, "", "the database is closed; open another", cause);
  }

  /** Makes a call as the configured user. */
  <T> T asUser(ManagedChannel channel, Supplier<T> rpc) {
    return user.call(channel, rpc);
  }

  /**
   * Renews the auth token if necessary. Call this before opening a stream, because a stream cannot
   * be retried with a new token.
   *
   * @param key any key that the user may read
   */
  void logIn(ByteString key) {
    if (user.isNamed()) {
      revision(key);
    }
  }

  static KVGrpc.KVBlockingStub kv(ManagedChannel channel, long millis) {
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(REQUIRE_LEADER)
        .withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
  }

  /** Closes the connections. Closing again has no effect. */
  @Override
  public void close() {
    closed.countDown();
    channels.close();
  }

  /** The attempts of one operation. */
  private final class Attempts {
    private final Duration time;
    private final long end;
    private int failed;

    Attempts(Duration time) {
      this.time = time;
      this.end = ArgumentChecks.end(time, "E2dbConfig.timeout");
    }

    long millis() {
      return Math.max(1, Math.min(ATTEMPT_MILLIS, leftMillis()));
    }

    private long leftMillis() {
      return TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    }

    void next(StatusRuntimeException failure) {
      failed++;
      long longest =
          Math.min(MAX_PAUSE_MILLIS, PAUSE_MILLIS << Math.min(10, failed / channels.count()));
      long pause = ThreadLocalRandom.current().nextLong(longest / 2, longest + 1);
      if (leftMillis() <= pause) {
        throw new E2dbException(
            Reason.UNAVAILABLE,
            "",
            "etcd did not answer within "
                + time
                + ", asked "
                + (failed == 1 ? "once" : failed + " times")
                + "; last: "
                + GrpcStatusText.of(failure.getStatus()),
            failure);
      }
      pause(pause);
    }
  }
}
