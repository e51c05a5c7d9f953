package sh.crit.e2d.ownership;

import java.util.List;
import java.util.Map;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.snapshot.RestoreTime;

/**
 * Identifies a cluster in a backup store. etcd's cluster ID alone is not enough, because it
 * survives a recovery from quorum loss, and a wiped cluster may get the same ID again.
 *
 * @param cluster the cluster ID in hexadecimal; empty for nodes that have no data yet
 * @param term the Raft term, which jumps in a recovery; 0 if unknown
 * @param leftTimeline the timeline (numbered sequence of backups) with the same cluster ID from
 *     which this cluster has diverged, or 0. Set only for a clone or a companion's cluster
 * @param machines maps each member's address to the platform's ID of its machine, or to an empty
 *     string. A companion, which accompanies an externally managed etcd, lists none
 * @param node the name of one of the cluster's nodes
 */
public record ClusterInstance(
    String cluster, long term, long leftTimeline, Map<String, String> machines, String node) {
  /** Validates the strings, because they are read from a store and appear in messages. */
  public ClusterInstance {
    if (!cluster.matches("[0-9a-f]{0,16}")) {
      throw new IllegalArgumentException("not the ID of a cluster");
    }
    machines = Map.copyOf(machines);
    node = node.matches("[\\w.-]{1,255}") ? node : "";
  }

  /** Creates an instance without any known machines. */
  public static ClusterInstance of(long clusterId, long term, String node) {
    return new ClusterInstance(
        clusterId == 0 ? "" : HexId.format(clusterId), term, 0, Map.of(), node);
  }

  /** Returns a copy with other members. */
  public ClusterInstance on(Map<String, String> members) {
    return new ClusterInstance(cluster, term, leftTimeline, members, node);
  }

  /** Returns a copy with this {@code leftTimeline}; 0 for none. */
  public ClusterInstance leaving(long timeline) {
    return new ClusterInstance(cluster, term, timeline, machines, node);
  }

  /** Whether the cluster has diverged from a timeline with its own ID. */
  public boolean hasLeftTimeline() {
    return leftTimeline != 0;
  }

  /** Whether both are the same cluster with the same history, although one may be more recent. */
  public boolean isSame(ClusterInstance other) {
    return !cluster.isEmpty()
        && cluster.equals(other.cluster)
        && leftTimeline == other.leftTimeline
        && !isRecoveredFrom(other)
        && !other.isRecoveredFrom(this);
  }

  public boolean isRecoveredFrom(ClusterInstance previous) {
    return cluster.equals(previous.cluster) && RestoreTime.hasJumped(previous.term, 0, term, 0);
  }

  public boolean isAmong(List<ClusterInstance> instances) {
    return instances.stream().anyMatch(this::isSame);
  }

  /** Returns a description for messages. */
  public String describe() {
    return (cluster.isEmpty() ? "a cluster that is being restored" : "cluster " + cluster)
        + (node.isEmpty() ? "" : " (node " + node + ")");
  }
}
