package sh.crit.e2d.etcd.internal.client;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/** Calls about the leases of clients, on one member. */
public final class LeaseCalls {
  /**
   * Lists leases. jetcd's protocol file is too old to contain this call. The answer has the same
   * wire format as its list of members: a header, and messages whose field 1 is an ID.
   */
  private static final MethodDescriptor<MemberListRequest, MemberListResponse> LEASES =
      MethodDescriptor.<MemberListRequest, MemberListResponse>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("etcdserverpb.Lease/LeaseLeases")
          .setRequestMarshaller(ProtoUtils.marshaller(MemberListRequest.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(MemberListResponse.getDefaultInstance()))
          .build();

  private static final String OPERATION = "etcd.lease";

  private final String url;
  private final ChannelPool channels;
  private final Duration each;

  /**
   * Connects to nobody yet.
   *
   * @param each the deadline of each call
   */
  public LeaseCalls(String url, ChannelPool channels, Duration each) {
    this.url = url;
    this.channels = channels;
    this.each = each;
  }

  /** Returns for how long the leases were granted that last at most so long, by their IDs. */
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

  /** Returns the IDs of all leases, however many they are. */
  public List<Long> list() throws E2dException {
    return byStub(LEASES, MemberListRequest.getDefaultInstance()).getMembersList().stream()
        .map(Member::getID)
        .toList();
  }

  /** Returns the times of a lease, and its keys if they are wanted and fit a message of 4 MiB. */
  public LeaseTimeToLiveResponse describe(long lease, LeaseOption option) throws E2dException {
    return call(
        member -> member.await(client -> client.getLeaseClient().timeToLive(lease, option)));
  }

  /** Grants a lease with a given ID, which jetcd's client cannot. */
  public void grant(long lease, long seconds) throws E2dException {
    byStub(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build());
  }

  /** Revokes a lease; returns the revision after that. */
  public long revoke(long lease) throws E2dException {
    return call(member -> member.await(client -> client.getLeaseClient().revoke(lease)))
        .getHeader()
        .getRevision();
  }

  /**
   * Renews a lease; returns whether it still exists. jetcd's client would send the request twice,
   * and fail during an election.
   */
  boolean renew(long lease) throws E2dException {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return byStub(LeaseGrpc.getLeaseKeepAliveMethod(), request).getTTL() > 0;
  }

  private <Q, R> R byStub(MethodDescriptor<Q, R> method, Q request) throws E2dException {
    CallOptions options = CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);
    return call(
        member -> ClientCalls.blockingUnaryCall(member.channel(), method, options, request));
  }

  private <T> T call(Function<MemberClient, T> rpc) throws E2dException {
    return channels.call(OPERATION, url, Deadline.after(each), ErrorCode.UNREACHABLE, rpc);
  }
}
