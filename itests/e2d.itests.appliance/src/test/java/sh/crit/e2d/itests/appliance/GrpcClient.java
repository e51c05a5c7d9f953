package sh.crit.e2d.itests.appliance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import sh.crit.e2d.client.tls.ReloadingKeyManager;
import sh.crit.e2d.client.tls.TlsClient;
import sh.crit.e2d.itests.harness.Node;

/** A client of one member as programs have it, without retries. */
final class GrpcClient implements AutoCloseable {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final ManagedChannel channel;

  /**
   * Connects when it is used.
   *
   * @param pki the files of {@code certs init}; empty without TLS
   */
  GrpcClient(Node node, Optional<Path> pki) throws IOException, GeneralSecurityException {
    this(URI.create(node.clientUrl()), pki);
  }

  GrpcClient(URI url, Optional<Path> pki) throws IOException, GeneralSecurityException {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(Integer.MAX_VALUE);
    if (pki.isPresent()) {
      Path dir = pki.get();
      builder.sslContext(
          GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
              .trustManager(TlsClient.trust(dir.resolve("ca.crt")))
              .keyManager(
                  new ReloadingKeyManager(dir.resolve("client.crt"), dir.resolve("client.key")))
              .build());
    } else {
      builder.usePlaintext();
    }
    channel = builder.build();
  }

  private KVGrpc.KVBlockingStub kv() {
    channel.resetConnectBackoff();
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest request(String key, String value, long lease) {
    return PutRequest.newBuilder()
        .setKey(bytes(key))
        .setValue(bytes(value))
        .setLease(lease)
        .build();
  }

  /** Returns the revision. */
  long put(String key, String value, long lease) {
    return kv().put(request(key, value, lease)).getHeader().getRevision();
  }

  /** Returns why a put is refused; empty if it is not. */
  Optional<String> refusal(String key) {
    try {
      put(key, "tried", 0);
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** Puts without waiting, and tells the revision if that is acknowledged. */
  void send(String key, String value, LongConsumer acknowledged) {
    KVGrpc.newStub(channel)
        .withDeadlineAfter(20, TimeUnit.SECONDS)
        .put(
            request(key, value, 0),
            observer(
                (PutResponse answer) -> acknowledged.accept(answer.getHeader().getRevision())));
  }

  void deleteAll(String prefix) {
    var unused =
        kv().deleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(bytes(prefix))
                    .setRangeEnd(bytes(prefix + "~"))
                    .build());
  }

  long grant(long seconds) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build())
        .getID();
  }

  /** The seconds that a lease was granted for; 0 if there is none. */
  long granted(long lease) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
        .getGrantedTTL();
  }

  void revoke(long lease) {
    var unused =
        LeaseGrpc.newBlockingStub(channel)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** All keys, with the revision of the list. */
  RangeResponse list() {
    return kv().range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build());
  }

  /** The users' keys with value, version and lease. */
  List<String> content() {
    return list().getKvsList().stream()
        .filter(key -> !key.getKey().startsWith(bytes("/_e2d")))
        .map(
            key ->
                "%s=%s version %d lease %d"
                    .formatted(
                        key.getKey().toStringUtf8(),
                        key.getValue().toStringUtf8(),
                        key.getVersion(),
                        key.getLease()))
        .toList();
  }

  /** Watches a prefix from a revision on, 0 for now, until the connection ends. */
  void watch(String prefix, long from, Consumer<WatchResponse> each) {
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + "~"))
            .setStartRevision(from);
    WatchGrpc.newStub(channel)
        .watch(observer(each))
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private static <T> StreamObserver<T> observer(Consumer<T> each) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T answer) {
        each.accept(answer);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
