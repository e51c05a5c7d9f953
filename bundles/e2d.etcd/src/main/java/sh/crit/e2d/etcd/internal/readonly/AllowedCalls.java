package sh.crit.e2d.etcd.internal.readonly;

import com.google.protobuf.InvalidProtocolBufferException;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The calls that change no key, lease or user. Those for members and their upkeep are among them,
 * because the other nodes need them. A call that a later etcd adds is refused.
 */
public final class AllowedCalls {

  /** The answer to all others. */
  public static final String REFUSAL =
      "e2d: this cluster is read-only: it is a standby, or another one has taken over; see e2d"
          + " status";

  /** Allowed if {@link #onlyReads}. */
  static final String TRANSACTION = "/etcdserverpb.KV/Txn";

  static final String RANGE = "/etcdserverpb.KV/Range";

  /** A flag for compression, and the length. */
  private static final int MESSAGE_HEAD = 5;

  private static final Pattern CALLS =
      Pattern.compile(
          "/etcdserverpb\\.(KV/Range(Stream)?|Watch/Watch|Lease/Lease(TimeToLive|Leases)"
              + "|Cluster/Member(Add|Remove|Update|List|Promote)"
              + "|Maintenance/(Alarm|Status|Defragment|Hash|HashKV|Snapshot|MoveLeader|Downgrade)"
              + "|Auth/(Authenticate|AuthStatus|UserGet|UserList|RoleGet|RoleList))"
              + "|/v3electionpb\\.Election/(Leader|Observe)|/grpc\\.health\\.v1\\.Health/\\w+");

  private static final Pattern PAGES =
      Pattern.compile("/(health|metrics|version|(livez|readyz)(/\\w+)?)(\\?[\\w=&]*)?");

  private AllowedCalls() {}

  /** Whether a request for this path is passed on, whatever its content is. */
  static boolean allows(String path) {
    return CALLS.matcher(path).matches() || isPage(path);
  }

  static boolean isPage(String path) {
    return PAGES.matcher(path).matches();
  }

  /** Whether the body of a gRPC call is exactly one transaction that only compares and reads. */
  static boolean onlyReads(byte[] body) {
    ByteBuffer in = ByteBuffer.wrap(body);
    if (body.length < MESSAGE_HEAD || in.get() != 0 || in.getInt() != in.remaining()) {
      return false;
    }
    try {
      TxnRequest request = TxnRequest.parseFrom(in);
      return onlyReads(request);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static boolean onlyReads(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .allMatch(AllowedCalls::onlyReads);
  }

  private static boolean onlyReads(RequestOp operation) {
    return operation.getUnknownFields().asMap().isEmpty()
        && (operation.hasRequestRange()
            || (operation.hasRequestTxn() && onlyReads(operation.getRequestTxn())));
  }
}
