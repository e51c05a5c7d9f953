package sh.crit.e2d.internal.cluster;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;

/**
 * The state that a node sends to its peers by gossip.
 *
 * @param name the etcd member name
 * @param instance a random ID, new at each start of e2d; distinguishes nodes of the same name
 * @param peerUrl advertised etcd peer URL
 * @param clientUrl advertised etcd client URL
 * @param gossip advertised gossip address
 * @param requiredClusterSize the size this node is configured with
 * @param clusterToken the token this node is configured with
 * @param status what the node is doing
 * @param reason the reason for the status, in one line
 * @param etcdRunning whether the node's etcd process is alive
 * @param data what the node's data directory holds
 * @param founding the node's votes for bootstrapping a cluster
 * @param recovery the node's vote for the recovery of a cluster that has lost its majority
 * @param recoveries the completed recoveries that the node's data includes
 * @param stance the mode that the operator has set
 * @param rewind the operator's request to restore the running cluster from a backup
 * @param letGoBy the ID of the cluster that has removed this node; 0 for none. It is set until the
 *     node has new data, and meanwhile the node neither bootstraps nor restores another cluster
 * @param backup the backups that the node can read; empty while its etcd is running
 * @param vitals the node's health measurements; empty if they cannot be read
 * @param machine what the node knows about its own machine and those of its peers
 * @param owner what the node knows about the cluster that owns the backup store; empty only if its
 *     e2d is older than 1.1.0
 */
public record NodeInfo(
    String name,
    String instance,
    String peerUrl,
    String clientUrl,
    HostPort gossip,
    int requiredClusterSize,
    String clusterToken,
    NodeStatus status,
    String reason,
    boolean etcdRunning,
    DataDescriptor data,
    BootstrapRecord founding,
    Optional<RecoveryBallot> recovery,
    List<RecoveryRecord> recoveries,
    Optional<Stance> stance,
    Optional<InPlaceRestoreRecord> rewind,
    long letGoBy,
    Optional<BackupState> backup,
    Optional<Measurements> vitals,
    Optional<MachineInfo> machine,
    Optional<OwnerInfo> owner) {
  /** Fills in missing fields. Messages omit empty fields, and nodes before 1.1.0 lack some. */
  public NodeInfo {
    reason = reason == null ? null : BootstrapNames.withoutClusterToken(reason);
    recovery = recovery == null ? Optional.empty() : recovery;
    recoveries = recoveries == null ? List.of() : List.copyOf(recoveries);
    stance = stance == null ? Optional.empty() : stance;
    rewind = rewind == null ? Optional.empty() : rewind;
    backup = backup == null ? Optional.empty() : backup;
    vitals = vitals == null ? Optional.empty() : vitals;
    machine = machine == null ? Optional.empty() : machine;
    owner = owner == null ? Optional.empty() : owner;
  }

  /**
   * Returns why this e2d version cannot work with the node; empty if the node runs 1.1.0 or later.
   * An older node still counts as present, because it may belong to a cluster.
   */
  public Optional<String> versionConflict() {
    return owner.isPresent()
        ? Optional.empty()
        : Optional.of(
            "node %s at %s runs an e2d older than 1.1.0; upgrade all nodes to 1.1.0 first, or stop all nodes and then upgrade them"
                .formatted(name, gossip));
  }
}
