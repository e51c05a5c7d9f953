package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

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
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Node;

/** A client of one member as programs have it, without retries. */
final class GrpcClient implements AutoCloseable {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final Duration DEADLINE = Duration.ofSeconds(20);

  private final EtcdConnection connection;

  GrpcClient(Node node, Access access) {
    connection = node.connect(access);
  }

  GrpcClient(URI url, Access access) {
    connection = new EtcdConnection(url.getHost(), url.getPort(), access);
  }

  private <T> T kv(Function<KVGrpc.KVBlockingStub, T> call) {
    return connection.call(c -> call.apply(timed(KVGrpc.newBlockingStub(c), DEADLINE)));
  }

  private <T> T leases(Function<LeaseGrpc.LeaseBlockingStub, T> call) {
    return connection.call(c -> call.apply(LeaseGrpc.newBlockingStub(c)));
  }

  private Channel channel() {
    return connection.call(channel -> channel);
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
    return kv(stub -> stub.put(request(key, value, lease))).getHeader().getRevision();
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
    timed(KVGrpc.newStub(channel()), DEADLINE)
        .put(
            request(key, value, 0),
            observer(
                (PutResponse answer) -> acknowledged.accept(answer.getHeader().getRevision())));
  }

  void deleteAll(String prefix) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + "~"))
            .build();
    kv(stub -> stub.deleteRange(request));
  }

  long grant(long seconds) {
    return leases(stub -> stub.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()))
        .getID();
  }

  /** The seconds that a lease was granted for; 0 if there is none. */
  long granted(long lease) {
    return leases(
            stub -> stub.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()))
        .getGrantedTTL();
  }

  void revoke(long lease) {
    leases(stub -> stub.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()));
  }

  StatusResponse status() {
    return connection.status(DEADLINE);
  }

  /** All keys, with the revision of the list. */
  RangeResponse list() {
    return connection.range(
        RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build(), DEADLINE);
  }

  /** The users' keys with value, version and lease. */
  List<String> content() {
    return list().getKvsList().stream()
        .filter(key -> !key.getKey().startsWith(bytes("/_e2d")))
        .map(key ->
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
    WatchGrpc.newStub(channel())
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
    connection.close();
  }
}
