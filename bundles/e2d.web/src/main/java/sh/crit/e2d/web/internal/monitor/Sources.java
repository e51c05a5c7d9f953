package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * The services that the monitor reads from. Each is empty while the service is not active. The
 * methods may be called from any thread.
 */
public interface Sources {
  Optional<NodeService> nodeService();

  /** Empty if no backups are configured. */
  Optional<Snapshots> snapshots();

  Optional<EtcdCluster> cluster();

  Optional<EtcdStatistics> statistics();

  Optional<EtcdUsers> users();

  Optional<KeyUsage> usage();

  Optional<MassDeletions> deletions();

  default List<MassDeletionView> recentDeletions() {
    return deletions().map(MassDeletions::recent).orElse(List.of());
  }

  /** Returns the client certificates that the cluster tracks. */
  List<ClientCertificateView> clientCertificates();

  Optional<Gossip> gossip();

  Optional<Questions> questions();
}
