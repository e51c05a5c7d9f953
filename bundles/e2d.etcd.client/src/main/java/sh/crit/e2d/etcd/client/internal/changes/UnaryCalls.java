package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ChannelPool;
import sh.crit.e2d.etcd.client.internal.Deadline;
import sh.crit.e2d.etcd.client.internal.LeaseCalls;
import sh.crit.e2d.etcd.client.internal.MemberClient;
import sh.crit.e2d.etcd.client.internal.StreamedCall;

/** Makes single-response calls to one etcd, each with the same timeout. */
record UnaryCalls(String operation, String url, ChannelPool channels, Duration deadline) {

  LeaseCalls leases() {
    return new LeaseCalls(url, channels, deadline);
  }

  /** Starts a lease keeper with its own connection. */
  LeaseKeeper keeper() throws E2dException {
    MemberClient client = channels.open(url, Deadline.after(deadline));
    return new LeaseKeeper(client.channel(), client::close, System::nanoTime);
  }

  GetResponse get(ByteString key, GetOption.Builder option) throws E2dException {
    return call(client -> client.getKVClient().get(ByteSequence.from(key), option.build()));
  }

  GetResponse standbyKeys() throws E2dException {
    return call(client -> client.getKVClient().get(StandbyKeys.FIRST, StandbyKeys.ALL));
  }

  <T> T call(Function<Client, CompletableFuture<T>> rpc) throws E2dException {
    return timed(member -> member.await(rpc));
  }

  /** Calls a gRPC method directly, for requests that jetcd's client does not support. */
  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) throws E2dException {
    return timed(member ->
        ClientCalls.blockingUnaryCall(member.channel(), method, CallOptions.DEFAULT, request));
  }

  /** Makes a request whose response may not fit into the heap. */
  StreamedCall streamed(MethodDescriptor<?, ?> method, MessageLite request) throws E2dException {
    return StreamedCall.open(operation, url, channels, method, request, deadline);
  }

  private <T> T timed(Function<MemberClient, T> rpc) throws E2dException {
    return channels.call(operation, url, Deadline.after(deadline), ErrorCode.UNREACHABLE, rpc);
  }
}
