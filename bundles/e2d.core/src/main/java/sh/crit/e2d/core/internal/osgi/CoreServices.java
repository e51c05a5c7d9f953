package sh.crit.e2d.core.internal.osgi;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeAddress;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.Standbys;
import sh.crit.e2d.ownership.record.StoreOwnership;

/**
 * The services of other OSGi bundles that the core bundle uses. Services behind a supplier may come
 * and go at run time.
 *
 * <p>The etcd process is left out on purpose. The core bundle must get it through {@code standbys},
 * which prevents a writable etcd from starting on the data of a standby or of a fenced primary.
 */
record CoreServices(
    Standbys standbys,
    DataDirectory data,
    EtcdCluster cluster,
    EtcdLock lock,
    EtcdRestore restore,
    EtcdContent content,
    Gossip gossip,
    Questions questions,
    Supplier<Optional<Backups>> backups,
    Supplier<Optional<Snapshots>> snapshots,
    Supplier<Optional<StoreOwnership>> ownership,
    Supplier<Optional<NodeCertificates>> certificates,
    Supplier<Optional<Undeletions>> undeletions,
    Supplier<Optional<Orchestrator>> orchestrator,
    Supplier<Optional<NodeAddress>> address,
    Supplier<List<WarningSource>> warnings,
    Supplier<Measurements> measurements) {

  /** Returns the other nodes seen in gossip, the most recently seen first. */
  List<NodeInfo> knownNodes() {
    return gossip.sightings().stream()
        .sorted(Comparator.comparingLong(PeerSighting::lastSeenNanos).reversed())
        .map(PeerSighting::info)
        .toList();
  }
}
