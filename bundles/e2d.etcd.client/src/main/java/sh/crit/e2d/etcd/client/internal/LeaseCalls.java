package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.LiveLease;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;

/** Makes the calls to one member that concern the leases of etcd's clients. */
public final class LeaseCalls {
  /**
   * The gRPC method that lists leases, which jetcd's protocol file is too old to contain. Its
   * response has the same wire format as a member list: a header, and messages whose field 1 is an
   * ID.
   */
  private static final MethodDescriptor<MemberListRequest, MemberListResponse> LEASES =
      MethodDescriptor.<MemberListRequest, MemberListResponse>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("etcdserverpb.Lease/LeaseLeases")
          .setRequestMarshaller(ProtoUtils.marshaller(MemberListRequest.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(MemberListResponse.getDefaultInstance()))
          .build();

  /** The maximum size of one lease in a lease list, and an allowance for the list's header. */
  private static final int LISTED_BYTES = 13;

  private static final int HEADER_BYTES = 64;
  private static final int MAX_KEY_BYTES = 256 << 10;

  private static final String OPERATION = "etcd.lease";

  private final String url;
  private final ChannelPool channels;
  private final Duration callDeadline;

  /**
   * Does not connect yet.
   *
   * @param each the deadline of each call
   */
  public LeaseCalls(String url, ChannelPool channels, Duration each) {
    this.url = url;
    this.channels = channels;
    this.callDeadline = each;
  }

  /** Returns the granted TTLs by lease ID, for the leases whose TTL is at most {@code longest}. */
  Map<Long, Duration> upTo(Duration longest) throws E2dException {
    Map<Long, Duration> found = new HashMap<>();
    for (long lease : list()) {
      long seconds = describe(lease, LeaseOption.DEFAULT).getGrantedTTL();
      if (seconds > 0 && seconds <= longest.toSeconds()) {
        found.put(lease, Duration.ofSeconds(seconds));
      }
    }
    return found;
  }

  /** Returns the IDs of all leases, with no limit on their number. */
  public List<Long> list() throws E2dException {
    return list(Integer.MAX_VALUE);
  }

  private List<Long> list(int mostBytes) throws E2dException {
    return byStub(LEASES, MemberListRequest.getDefaultInstance(), mostBytes)
        .getMembersList()
        .stream()
        .map(Member::getID)
        .toList();
  }

  /** Returns the leases that have not expired; empty if there are more than {@code most}. */
  public Optional<List<LiveLease>> liveLeases(int most) throws E2dException {
    List<Long> ids;
    try {
      ids = list(most * LISTED_BYTES + HEADER_BYTES);
    } catch (E2dException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      return Optional.empty();
    }
    if (ids.size() > most) {
      return Optional.empty();
    }
    List<LiveLease> living = new ArrayList<>();
    for (long id : ids) {
      // Call gRPC directly, because jetcd's client would log each failure.
      var times =
          byStub(
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(id).build());
      if (times.getGrantedTTL() > 0) {
        // Cap the TTL, because etcd reports centuries while the member is not yet the leader. Add a
        // second, because etcd rounds down.
        long left = Math.min(times.getTTL(), times.getGrantedTTL()) + 1;
        living.add(new LiveLease(id, times.getGrantedTTL(), Instant.now().plusSeconds(left)));
      }
    }
    return Optional.of(living);
  }

  /** Returns the fingerprint of a lease's keys: a hash that does not depend on their order. */
  public long keys(long lease) throws E2dException {
    return keys(lease, key -> {});
  }

  /** Passes the keys of a lease to the consumer, and returns their fingerprint. */
  public long keys(long lease, Consumer<byte[]> keys) throws E2dException {
    MessageDigest sha256 = Sha256.begin();
    AtomicLong sum = new AtomicLong();
    forEachKey(lease, keys.andThen(key -> sum.addAndGet(KnownLeases.share(sha256, key))));
    return sum.get();
  }

  private void forEachKey(long lease, Consumer<byte[]> keys) throws E2dException {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    try {
      var answer = byStub(LeaseGrpc.getLeaseTimeToLiveMethod(), request, MAX_KEY_BYTES);
      answer.getKeysList().forEach(key -> keys.accept(key.toByteArray()));
    } catch (E2dException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      streamKeys(request, keys);
    }
  }

  /**
   * Streams a lease's keys if they are too large for one buffered response. This needs a separate
   * connection, which is not worthwhile for the usual few keys.
   */
  private void streamKeys(LeaseTimeToLiveRequest request, Consumer<byte[]> keys)
      throws E2dException {
    try (StreamedCall call =
        StreamedCall.open(
            OPERATION,
            url,
            channels,
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            request,
            callDeadline)) {
      for (int tag = call.nextTag(); tag != 0; tag = call.nextTag()) {
        if (WireFormat.getTagFieldNumber(tag)
            == io.etcd.jetcd.api.LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER) {
          keys.accept(call.read(CodedInputStream::readByteArray));
        } else {
          call.skip(tag);
        }
      }
    }
  }

  /**
   * Attaches the keys of a lease to the lease {@code heir}, in key order and one revision per key.
   */
  public void moveKeys(long lease, long heir) throws E2dException {
    List<byte[]> keys = new ArrayList<>();
    forEachKey(lease, keys::add);
    keys.sort(Arrays::compareUnsigned);
    for (byte[] key : keys) {
      byStub(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder()
              .setKey(ByteString.copyFrom(key))
              .setLease(heir)
              .setIgnoreValue(true)
              .build());
    }
  }

  /**
   * Returns the TTLs of a lease, and its keys if they are requested and fit into a message of 4
   * MiB.
   */
  public LeaseTimeToLiveResponse describe(long lease, LeaseOption option) throws E2dException {
    return call(
        member -> member.await(client -> client.getLeaseClient().timeToLive(lease, option)));
  }

  /** Grants a lease with a given ID, which jetcd's client cannot do. */
  public void grant(long lease, long seconds) throws E2dException {
    byStub(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build());
  }

  /** Revokes a lease, and returns the resulting revision. */
  public long revoke(long lease) throws E2dException {
    return call(member -> member.await(client -> client.getLeaseClient().revoke(lease)))
        .getHeader()
        .getRevision();
  }

  /**
   * Renews a lease, and returns whether it still exists. Bypasses jetcd's client, which would send
   * the request twice and fail during an election.
   */
  public boolean renew(long lease) throws E2dException {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return byStub(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL() > 0;
  }

  private <Q, R> R byStub(MethodDescriptor<Q, R> method, Q request) throws E2dException {
    return byStub(method, request, Integer.MAX_VALUE);
  }

  private <Q, R> R byStub(MethodDescriptor<Q, R> method, Q request, int mostBytes)
      throws E2dException {
    CallOptions options = CallOptions.DEFAULT.withMaxInboundMessageSize(mostBytes);
    return call(
        member -> ClientCalls.blockingUnaryCall(member.channel(), method, options, request));
  }

  private <T> T call(Function<MemberClient, T> rpc) throws E2dException {
    return channels.call(OPERATION, url, Deadline.after(callDeadline), ErrorCode.UNREACHABLE, rpc);
  }
}
