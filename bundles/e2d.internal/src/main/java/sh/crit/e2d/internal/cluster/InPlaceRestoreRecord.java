package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * The operator's request to restore a running cluster from a backup, as a node stores it. The
 * record is on disk before the node acts on it and before other nodes receive it.
 *
 * <p>The restore begins as a proposal. The other nodes accept the proposal by stopping their etcd.
 * Only the node that received the command decides to restore. That decision is final.
 *
 * @param mark the unique ID of this restore
 * @param initiator the peer URL of the node that received the command
 * @param clusterId the cluster whose data is replaced
 * @param members the peer URLs of all members of that cluster
 * @param backup the ID of the backup
 * @param decided whether the initiator has made the final decision to restore
 */
public record InPlaceRestoreRecord(
    String mark,
    String initiator,
    long clusterId,
    List<String> members,
    String backup,
    boolean decided) {
  public InPlaceRestoreRecord {
    members = List.copyOf(members);
  }

  /** Returns a copy that is marked as decided. */
  public InPlaceRestoreRecord asDecided() {
    return new InPlaceRestoreRecord(mark, initiator, clusterId, members, backup, true);
  }

  /** Whether the node with this peer URL received the command. The URL's scheme is ignored. */
  public boolean isBy(String peerUrl) {
    return MemberUrls.isSame(initiator, peerUrl);
  }

  /** Whether the node with this peer URL is one of the members. The URL's scheme is ignored. */
  public boolean concerns(String peerUrl) {
    return MemberUrls.contain(members, peerUrl);
  }

  /** Whether both records describe the same operation, decided or not. */
  public boolean isSame(InPlaceRestoreRecord other) {
    return mark.equals(other.mark);
  }
}
