package sh.crit.e2d.etcd.data.internal;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.cluster.Member;

/** Decodes Raft's membership changes, whose context field holds the member as JSON. */
final class ConfChangeDecoder {
  private static final int ADD_VOTER = 0;
  private static final int REMOVE = 1;
  private static final int UPDATE = 2;
  private static final int ADD_LEARNER = 3;

  private ConfChangeDecoder() {}

  /** Decodes the protobuf message {@code ConfChange{1: id, 2: type, 3: node, 4: context}}. */
  static List<MembershipChange> decode(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return change((int) fields.number(2), fields.number(3), fields.bytes(4));
  }

  /** Decodes {@code ConfChangeV2{1: transition, 2: changes{1: type, 2: node}, 3: context}}. */
  static List<MembershipChange> decodeV2(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    List<MembershipChange> changes = new ArrayList<>();
    for (ByteString each : fields.repeated(2)) {
      MessageFields single = new MessageFields(each.toByteArray());
      changes.addAll(change((int) single.number(1), single.number(2), fields.bytes(3)));
    }
    return changes;
  }

  /** Converts one change. Returns none for node ID 0, which Raft uses for its own bookkeeping. */
  private static List<MembershipChange> change(int type, long node, byte[] context)
      throws MalformedMessageException {
    if (node == 0) {
      return List.of();
    }
    return switch (type) {
      case REMOVE -> List.of(new MembershipChange.Remove(node));
      case UPDATE ->
          List.of(new MembershipChange.Readdress(node, json(node, context).member().peerUrls()));
      case ADD_VOTER, ADD_LEARNER -> List.of(addition(node, json(node, context)));
      default -> throw new MalformedMessageException("a membership change of unknown type " + type);
    };
  }

  private static MembershipChange addition(long node, MemberJson json) {
    Member described = json.member();
    return json.promotion()
        ? new MembershipChange.Promote(node)
        : new MembershipChange.Add(
            new Member(
                node,
                described.name(),
                described.peerUrls(),
                described.clientUrls(),
                described.learner()));
  }

  private static MemberJson json(long node, byte[] context) throws MalformedMessageException {
    return MemberJson.parse(context)
        .orElseThrow(() ->
            new MalformedMessageException(
                "a membership change does not describe member " + Long.toHexString(node)));
  }
}
