package sh.crit.e2d.itests.harness;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The client port of one etcd. Every call has a deadline. After a failure a new connection is used,
 * so that a call never waits for the back-off of an earlier one. Safe for several threads.
 */
public final class EtcdConnection implements AutoCloseable {
  private static final int CONNECT_MILLIS = 1000;

  private static final Duration LOGIN = Duration.ofSeconds(2);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** It does not grow, so that a stream which nobody reads soon is stalled. */
  private static final int WINDOW_BYTES = 256 * 1024;

  private final int port;
  private final Access access;
  private final UnaryOperator<NettyChannelBuilder> options;
  private String address;
  private ManagedChannel channel;
  private volatile String token = "";
  private volatile boolean logsIn = true;

  /** Connects at the first call, without TLS and without a login. */
  public EtcdConnection(String address, int port) {
    this(address, port, Access.OPEN);
  }

  /** Connects at the first call. */
  public EtcdConnection(String address, int port, Access access) {
    this(address, port, access, UnaryOperator.identity());
  }

  /** Connects at the first call, with options that replace the usual ones. */
  public EtcdConnection(
      String address, int port, Access access, UnaryOperator<NettyChannelBuilder> options) {
    this.options = options;
    this.address = address;
    this.port = port;
    this.access = access;
    this.channel = open();
  }

  private ManagedChannel open() {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address, port)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .flowControlWindow(WINDOW_BYTES)
            .proxyDetector(target -> null)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .disableRetry();
    return options
        .apply(access.tls().map(builder::sslContext).orElseGet(builder::usePlaintext))
        .build();
  }

  /** Writes a key; the response has the revision of the write. */
  public PutResponse put(String key, String value, Duration deadline) {
    PutRequest request = PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value)).build();
    return call(c -> timed(KVGrpc.newBlockingStub(c), deadline).put(request));
  }

  /** Reads one key through the quorum. */
  public RangeResponse get(String key, Duration deadline) {
    return range(RangeRequest.newBuilder().setKey(utf8(key)).build(), deadline);
  }

  /** Sends any read request. */
  public RangeResponse range(RangeRequest request, Duration deadline) {
    return call(c -> timed(KVGrpc.newBlockingStub(c), deadline).range(request));
  }

  /** Returns the status of this member. */
  public StatusResponse status(Duration deadline) {
    return call(c ->
        timed(MaintenanceGrpc.newBlockingStub(c), deadline)
            .status(StatusRequest.getDefaultInstance()));
  }

  /** Returns the members as this one knows them. */
  public MemberListResponse members(Duration deadline) {
    return call(c ->
        timed(ClusterGrpc.newBlockingStub(c), deadline)
            .memberList(MemberListRequest.getDefaultInstance()));
  }

  /** Returns a hash of all keys of this member up to a revision. */
  public HashKVResponse hash(long revision, Duration deadline) {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return call(c -> timed(MaintenanceGrpc.newBlockingStub(c), deadline).hashKV(request));
  }

  /** Whether this member answers a read through the quorum within a second. */
  public boolean serves() {
    try {
      get(Access.PREFIX, Duration.ofSeconds(1));
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /** Makes any call, which has to set its own deadline. It logs in first if that is needed. */
  public <T> T call(Function<Channel, T> rpc) {
    ManagedChannel used = current();
    try {
      try {
        return rpc.apply(loggedIn(used));
      } catch (StatusRuntimeException e) {
        if (!forgetsTokenAfter(e.getMessage())) {
          throw e;
        }
        return rpc.apply(loggedIn(used));
      }
    } catch (StatusRuntimeException e) {
      renew(used);
      throw e;
    }
  }

  /** Returns whether an error says that the token is void. The next call then logs in again. */
  public boolean forgetsTokenAfter(String error) {
    boolean isVoid = error.contains("invalid auth token") || error.contains("auth store is old");
    if (isVoid) {
      token = "";
    }
    return isVoid;
  }

  /** Says whether etcd has users now, and forgets the token, as a client does that is restarted. */
  public void useLogin(boolean wanted) {
    logsIn = wanted;
    token = "";
  }

  private Channel loggedIn(Channel plain) {
    if (!logsIn || access.user().isEmpty()) {
      return plain;
    }
    if (token.isEmpty()) {
      AuthenticateRequest login =
          AuthenticateRequest.newBuilder()
              .setName(access.user())
              .setPassword(access.password())
              .build();
      token = timed(AuthGrpc.newBlockingStub(plain), LOGIN).authenticate(login).getToken();
    }
    Metadata headers = new Metadata();
    headers.put(TOKEN, token);
    return ClientInterceptors.intercept(plain, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Uses another address from the next call on. */
  public synchronized void moveTo(String newAddress) {
    address = newAddress;
    renew(channel);
  }

  private synchronized ManagedChannel current() {
    return channel;
  }

  private synchronized void renew(ManagedChannel failed) {
    if (channel.equals(failed)) {
      failed.shutdown();
      channel = open();
    }
  }

  /** Gives a stub a deadline. */
  public static <S extends AbstractStub<S>> S timed(S stub, Duration deadline) {
    return stub.withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFrom(text, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return address + ":" + port;
  }

  @Override
  public synchronized void close() {
    channel.shutdownNow();
  }
}
