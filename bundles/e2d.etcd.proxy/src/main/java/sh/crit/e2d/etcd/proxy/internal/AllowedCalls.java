package sh.crit.e2d.etcd.proxy.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmRequest.AlarmAction;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * The calls that the read-only proxy forwards to etcd: those that change no key, lease or user.
 * They include membership and maintenance calls, because the other nodes need them. Calls added by
 * later etcd versions are refused.
 *
 * <p>As far as etcd's roles allow, every client may therefore defragment, move the leader, take a
 * snapshot, and list or disarm alarms. No client may disarm a fence, which is the alarm with which
 * e2d blocks writes. Membership changes and downgrades need a client certificate that is also valid
 * for servers and contains a host. Without TLS the User-Agent header decides instead, which
 * prevents accidents with etcdctl and kubeadm, but stops no attacker.
 */
public final class AllowedCalls {

  /** The error message for calls that are not allowed. */
  public static final String REFUSAL =
      "e2d: this cluster is read-only: it is a standby, or another one has taken over; see e2d"
          + " status";

  /** The error message for reads while a standby's users and roles are out of date. */
  public static final String OUTDATED_USERS =
      "e2d: this standby refuses clients until it has the current users and roles of its primary;"
          + " see e2d status";

  private static final String TRANSACTION = "/etcdserverpb.KV/Txn";
  private static final String ALARM = "/etcdserverpb.Maintenance/Alarm";

  static final String RANGE = "/etcdserverpb.KV/Range";

  /** The size of gRPC's message header: a compression flag and the length. */
  private static final int MESSAGE_HEAD = 5;

  private static final int FENCE_ID_BITS = 48;

  private static final Pattern CALLS =
      Pattern.compile(
          "/etcdserverpb\\.(KV/Range(Stream)?|Watch/Watch|Lease/Lease(TimeToLive|Leases)"
              + "|Cluster/MemberList"
              + "|Maintenance/(Status|Defragment|Hash|HashKV|Snapshot|MoveLeader)"
              + "|Auth/(Authenticate|AuthStatus|UserGet|UserList|RoleGet|RoleList))"
              + "|/v3electionpb\\.Election/(Leader|Observe)|/grpc\\.health\\.v1\\.Health/\\w+");

  private static final Pattern CALLS_OF_NODES =
      Pattern.compile(
          "/etcdserverpb\\.(Cluster/Member(Add|Remove|Update|Promote)|Maintenance/Downgrade)");

  private static final Pattern CALLS_WITHOUT_DATA =
      Pattern.compile(
          "/etcdserverpb\\.(Cluster/\\w+|Auth/(Authenticate|AuthStatus)"
              + "|Maintenance/(Status|Alarm|Defragment|Downgrade|Hash|HashKV|MoveLeader))"
              + "|/grpc\\.health\\.v1\\.Health/\\w+");

  /**
   * The prefixes of e2d's own keys. Each cluster writes them for itself, so none comes from the
   * primary.
   */
  private static final List<ByteString> OWN_PREFIXES =
      List.of(ByteString.copyFromUtf8("/_e2d/"), ByteString.copyFromUtf8(EtcdStandby.PREFIX));

  private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  private static final Pattern PAGES =
      Pattern.compile("/(health|metrics|version|(livez|readyz)(/\\w+)?)(\\?[\\w=&]*)?");

  private AllowedCalls() {}

  /**
   * Whether a request for this path is forwarded regardless of its content.
   *
   * @param node whether the caller may be another e2d node
   */
  static boolean allows(String path, boolean node) {
    return CALLS.matcher(path).matches()
        || isPage(path)
        || (node && CALLS_OF_NODES.matcher(path).matches());
  }

  /**
   * Whether a caller without a certificate may be a node. This prevents mistakes with etcdctl and
   * other tools, but does not stop a caller that pretends to be a node.
   */
  static boolean mayBeNode(String userAgent) {
    return userAgent.contains("grpc-java-netty/");
  }

  /** Whether the content of the request decides if it is allowed; see {@link #checked}. */
  static boolean dependsOnContent(String path) {
    return path.equals(TRANSACTION) || path.equals(ALARM);
  }

  /**
   * Whether the response may contain keys, values or users. Other calls stay available even while
   * clients are refused data, because the other nodes need them.
   */
  static boolean returnsData(String path) {
    return !CALLS_WITHOUT_DATA.matcher(path).matches() && !isPage(path);
  }

  static boolean isPage(String path) {
    return PAGES.matcher(path).matches();
  }

  /**
   * Checks the content of a gRPC call, and returns the body to send to etcd; empty if the call is
   * refused. Range requests are checked here only while clients are refused data. The body is
   * re-encoded, because etcd's parser could read the client's bytes as a different request.
   */
  static Optional<byte[]> checked(String path, byte[] body) {
    ByteBuffer in = ByteBuffer.wrap(body);
    if (body.length < MESSAGE_HEAD || in.get() != 0 || in.getInt() != in.remaining()) {
      return Optional.empty();
    }
    try {
      return switch (path) {
        case ALARM ->
            Optional.of(AlarmRequest.parseFrom(in))
                .filter(AllowedCalls::leavesFences)
                .map(AllowedCalls::body);
        case RANGE ->
            Optional.of(RangeRequest.parseFrom(in))
                .filter(AllowedCalls::showsNoData)
                .map(AllowedCalls::body);
        default ->
            Optional.of(TxnRequest.parseFrom(in))
                .filter(AllowedCalls::onlyReads)
                .map(AllowedCalls::body);
      };
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private static byte[] body(MessageLite request) {
    byte[] message = request.toByteArray();
    return ByteBuffer.allocate(MESSAGE_HEAD + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  /**
   * Whether an alarm request only lists alarms, or disarms an alarm that is not a fence. Nodes
   * raise and disarm fences directly on their own etcd, without this proxy.
   */
  private static boolean leavesFences(AlarmRequest request) {
    boolean fence = (request.getMemberID() ^ EtcdStandby.FENCE_MARK) >>> FENCE_ID_BITS == 0;
    return request.getUnknownFields().asMap().isEmpty()
        && (request.getAction() == AlarmAction.GET
            || (request.getAction() == AlarmAction.DEACTIVATE && !fence));
  }

  /**
   * Whether a range request only reads e2d's own keys, or counts all keys. The other nodes need
   * these keys, and they compare the counts.
   */
  private static boolean showsNoData(RangeRequest request) {
    ByteString first = request.getKey();
    ByteString end = request.getRangeEnd().isEmpty() ? first : request.getRangeEnd();
    boolean own =
        OWN_PREFIXES.stream()
            .anyMatch(prefix -> first.startsWith(prefix) && end.startsWith(prefix));
    boolean total =
        request.getCountOnly() && first.equals(ALL_KEYS) && request.getRangeEnd().equals(ALL_KEYS);
    return request.getUnknownFields().asMap().isEmpty() && (own || total);
  }

  private static boolean onlyReads(TxnRequest request) {
    return request.getUnknownFields().asMap().isEmpty()
        && Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
            .allMatch(AllowedCalls::onlyReads);
  }

  private static boolean onlyReads(RequestOp operation) {
    return operation.getUnknownFields().asMap().isEmpty()
        && (operation.hasRequestRange()
            || (operation.hasRequestTxn() && onlyReads(operation.getRequestTxn())));
  }
}
