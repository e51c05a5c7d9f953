package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import sh.crit.e2d.internal.etcd.data.Lineage;

/**
 * Calls etcd's {@code Downgrade} method, and reads the downgrade fields of a member's status.
 * jetcd's protocol file is too old to contain them.
 */
final class DowngradeCall {
  /**
   * Describes {@code Downgrade} with the message types of {@code Status}. This works because a
   * status response begins with all the fields of a downgrade response.
   */
  private static final MethodDescriptor<StatusRequest, StatusResponse> METHOD =
      MaintenanceGrpc.getStatusMethod().toBuilder()
          .setFullMethodName(
              MethodDescriptor.generateFullMethodName(MaintenanceGrpc.SERVICE_NAME, "Downgrade"))
          .build();

  private static final int VALIDATE = 0;
  private static final int ENABLE = 1;
  private static final int CANCEL = 2;

  /** etcd's errors when the downgrade is already in the requested state. */
  private static final List<String> DONE_ALREADY =
      List.of("cluster has a downgrade job in progress", "no inflight downgrade job");

  private static final int STORAGE_VERSION = 11;
  private static final int DOWNGRADE_INFO = 13;

  private DowngradeCall() {}

  /**
   * Enables or cancels a downgrade.
   *
   * @param version the minor version to downgrade to; empty to cancel
   */
  static StatusResponse make(Channel channel, String version) {
    try {
      return call(channel, version.isEmpty() ? CANCEL : ENABLE, version);
    } catch (StatusRuntimeException e) {
      String answer = String.valueOf(e.getStatus().getDescription());
      if (DONE_ALREADY.stream().anyMatch(answer::contains)) {
        return StatusResponse.getDefaultInstance();
      }
      throw e;
    }
  }

  /**
   * Whether the cluster version (that of the oldest member) is one minor version above the given
   * one. No gRPC call reports the cluster version directly, so this asks etcd to validate a
   * downgrade, which changes nothing.
   */
  static boolean isOneAbove(Channel channel, String version) {
    try {
      call(channel, VALIDATE, version);
      return true;
    } catch (StatusRuntimeException e) {
      if (String.valueOf(e.getStatus().getDescription()).contains("downgrade")) {
        return false;
      }
      throw e;
    }
  }

  private static StatusResponse call(Channel channel, int action, String version) {
    UnknownFieldSet fields =
        UnknownFieldSet.newBuilder().addField(1, number(action)).addField(2, text(version)).build();
    return ClientCalls.blockingUnaryCall(
        channel,
        METHOD,
        CallOptions.DEFAULT,
        StatusRequest.newBuilder().setUnknownFields(fields).build());
  }

  private static UnknownFieldSet.Field number(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }

  private static UnknownFieldSet.Field text(String value) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(ByteString.copyFromUtf8(value))
        .build();
  }

  /**
   * Returns the storage version of a member's data, as a minor version; empty if it reports none.
   */
  static String storage(StatusResponse status) {
    return Lineage.line(last(status.getUnknownFields(), STORAGE_VERSION).toStringUtf8());
  }

  /** Returns the minor version to which the cluster is being downgraded; empty for none. */
  static String target(StatusResponse status) {
    try {
      UnknownFieldSet info =
          UnknownFieldSet.parseFrom(last(status.getUnknownFields(), DOWNGRADE_INFO));
      return info.getField(1).getVarintList().contains(1L)
          ? Lineage.line(last(info, 2).toStringUtf8())
          : "";
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("etcd's status is malformed", e);
    }
  }

  private static ByteString last(UnknownFieldSet fields, int number) {
    List<ByteString> values = fields.getField(number).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
  }
}
