package sh.crit.e2d.internal.owner;

import java.util.List;
import java.util.Map;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * A cluster as a backup store identifies it. etcd's cluster ID alone does not distinguish two
 * clusters, because it survives a recovery, and an emptied cluster may get it again.
 *
 * @param cluster the ID in hexadecimal digits; empty for nodes that have no data yet
 * @param term Raft's term, which jumps in a recovery; 0 if it is not known
 * @param leftTimeline for a cloned cluster or a companion's cluster, the timeline of this ID that
 *     it does not continue; or 0
 * @param machines the address of each member, with its platform's ID or an empty text. A companion
 *     lists none
 * @param node the name of one of its nodes
 */
public record Party(
    String cluster, long term, long leftTimeline, Map<String, String> machines, String node) {
  /** Validates the texts, because they come from a store and go into messages. */
  public Party {
    if (!cluster.matches("[0-9a-f]{0,16}")) {
      throw new IllegalArgumentException("not the ID of a cluster");
    }
    machines = Map.copyOf(machines);
    node = node.matches("[\\w.-]{1,255}") ? node : "";
  }

  /** A cluster of which no machine is known. */
  public static Party of(long clusterId, long term, String node) {
    return new Party(clusterId == 0 ? "" : HexId.format(clusterId), term, 0, Map.of(), node);
  }

  /** Returns a copy with other members. */
  public Party on(Map<String, String> members) {
    return new Party(cluster, term, leftTimeline, members, node);
  }

  /** Returns a copy that has left this timeline; 0 for none. */
  public Party leaving(long timeline) {
    return new Party(cluster, term, timeline, machines, node);
  }

  /** Whether both are the same cluster with the same history, although one may be more recent. */
  public boolean isSame(Party other) {
    return !cluster.isEmpty()
        && cluster.equals(other.cluster)
        && leftTimeline == other.leftTimeline
        && !isRecoveredFrom(other)
        && !other.isRecoveredFrom(this);
  }

  boolean isRecoveredFrom(Party previous) {
    return cluster.equals(previous.cluster) && RestoreTime.hasJumped(previous.term, 0, term, 0);
  }

  boolean isAmong(List<Party> parties) {
    return parties.stream().anyMatch(this::isSame);
  }

  /** Returns a description for messages. */
  public String describe() {
    return (cluster.isEmpty() ? "a cluster that is being restored" : "cluster " + cluster)
        + (node.isEmpty() ? "" : " (node " + node + ")");
  }
}
