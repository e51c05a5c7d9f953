package sh.crit.e2d.web.internal.monitor;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.service.ClientCertificateView;
import sh.crit.e2d.api.service.KeyUsage;
import sh.crit.e2d.api.service.MassDeletionView;
import sh.crit.e2d.api.service.MassDeletions;
import sh.crit.e2d.api.service.NodeService;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdStatistics;
import sh.crit.e2d.spi.etcd.EtcdUsers;
import sh.crit.e2d.spi.gossip.Gossip;
import sh.crit.e2d.spi.gossip.Questions;

/** The services that are monitored. Each is empty while it is not active. Any thread. */
public interface Sources {
  Optional<NodeService> appliance();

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

  /** Those that the cluster remembers. */
  List<ClientCertificateView> clientCertificates();

  Optional<Gossip> gossip();

  Optional<Questions> questions();
}
