package sh.crit.e2d.core.internal.engine;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.observe.CompetingNodes;
import sh.crit.e2d.core.internal.engine.owner.OwnerParts;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.core.internal.engine.step.Restorer;
import sh.crit.e2d.core.internal.state.StateStore;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/**
 * The dependencies of the engine.
 *
 * @param scheduler provides clocks and threads
 * @param process the local etcd
 * @param data the local etcd's data directory
 * @param cluster the etcd client
 * @param lock allows one change of the cluster at a time
 * @param gossip exchanges state with the other nodes
 * @param discovery finds the addresses of peers
 * @param store persists the node state that must survive a restart
 * @param restorer restores backups
 * @param preChangeBackup makes backups before risky changes
 * @param questions sends requests to the other nodes
 * @param measurements supplies this node's health measurements
 * @param owner the dependencies for finding out which cluster owns the backup store
 */
public record EngineParts(
    Scheduler scheduler,
    EtcdProcess process,
    DataDirectory data,
    EtcdCluster cluster,
    EtcdLock lock,
    Gossip gossip,
    Discovery discovery,
    StateStore store,
    Restorer restorer,
    PreChangeBackup preChangeBackup,
    Questions questions,
    Supplier<Measurements> measurements,
    OwnerParts owner) {
  private static final Duration REACHABLE = Duration.ofSeconds(6);

  /** Whether a quorum read through the member at this URL succeeds. */
  public boolean serves(String clientUrl, Duration deadline) {
    try {
      return !cluster.read(List.of(clientUrl), deadline).members().isEmpty();
    } catch (E2dException e) {
      return false;
    }
  }

  /** The peers from which gossip was received within the last few seconds. */
  public List<NodeInfo> reachable() {
    long lately = scheduler.nanos() - REACHABLE.toNanos();
    return CompetingNodes.seenSince(lately, gossip.sightings());
  }
}
