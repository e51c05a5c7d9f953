package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Calls etcd's {@code AuthStatus} method, which jetcd's protocol file is too old to contain.
 *
 * <p>etcd passes this call through the Raft log. Despite that cost, a companion uses the call
 * instead of reading a member's database file, which is not updated while the member is down.
 */
final class AuthStatusCall {

  /**
   * Describes {@code AuthStatus} with the message types of {@code AuthEnable}: an empty request,
   * and a response with a header. The rest of the response is read as unknown fields.
   */
  private static final MethodDescriptor<AuthEnableRequest, AuthEnableResponse> METHOD =
      AuthGrpc.getAuthEnableMethod().toBuilder()
          .setFullMethodName(
              MethodDescriptor.generateFullMethodName(AuthGrpc.SERVICE_NAME, "AuthStatus"))
          .build();

  private static final int ENABLED = 2;
  private static final int REVISION = 3;

  private AuthStatusCall() {}

  /** Implements {@link sh.crit.e2d.internal.etcd.client.EtcdContent#askAuthVersion}. */
  static long version(Channel channel) {
    StatusResponse status =
        MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
    if (status.getLeader() == 0 || !isKnownToAllMembers(channel, status.getVersion())) {
      return 0;
    }
    UnknownFieldSet answer =
        ClientCalls.blockingUnaryCall(
                channel, METHOD, CallOptions.DEFAULT, AuthEnableRequest.getDefaultInstance())
            .getUnknownFields();
    boolean enabled = answer.getField(ENABLED).getVarintList().contains(1L);
    return answer.getField(REVISION).getVarintList().stream()
        .findFirst()
        .map(revision -> 2 * revision - (enabled ? 0 : 1))
        .orElse(0L);
  }

  /**
   * Whether all members support the call. During an upgrade, a member that still runs etcd 3.4
   * would panic on the call's Raft log entry.
   */
  private static boolean isKnownToAllMembers(Channel channel, String version) {
    return version.startsWith("3.5.")
        ? DowngradeCall.isOneAbove(channel, "3.4")
        : Lineage.isLaterLine(version, "3.5.0");
  }
}
