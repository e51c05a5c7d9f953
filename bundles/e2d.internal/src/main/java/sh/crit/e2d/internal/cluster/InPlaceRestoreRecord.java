package sh.crit.e2d.internal.cluster;

import java.util.List;

/**
 * The operator's operation to restore a running cluster from a backup, as a node has it on disk. It
 * is on disk before the node acts on it and before other nodes receive it.
 *
 * <p>Only the node that got the order decides. Before that it is a proposal, which the others
 * accept by stopping their etcds; once decided it is final.
 *
 * @param mark the unique id of the order
 * @param initiator the peer URL of the node that got the order
 * @param clusterId the cluster whose data is replaced
 * @param members the peer URLs of all its members
 * @param backup the id of the backup
 * @param decided whether the replacement of the data is final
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

  /** The same order, decided. */
  public InPlaceRestoreRecord asDecided() {
    return new InPlaceRestoreRecord(mark, initiator, clusterId, members, backup, true);
  }

  /** Whether the node with this peer URL got the order, with or without TLS. */
  public boolean isBy(String peerUrl) {
    return MemberUrls.isSame(initiator, peerUrl);
  }

  /** Whether the node with this peer URL is one of the members, with or without TLS. */
  public boolean concerns(String peerUrl) {
    return MemberUrls.contain(members, peerUrl);
  }

  /** Whether it is the same order, decided or not. */
  public boolean isSame(InPlaceRestoreRecord other) {
    return mark.equals(other.mark);
  }
}
