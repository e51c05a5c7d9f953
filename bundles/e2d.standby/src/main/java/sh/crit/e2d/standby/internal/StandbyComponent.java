package sh.crit.e2d.standby.internal;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.standby.StandbyControl;
import sh.crit.e2d.internal.standby.StandbyHost;
import sh.crit.e2d.internal.standby.Standbys;

/**
 * Provides {@link Standbys}. It has no configuration of its own, because the core bundle passes it
 * the settings that it needs.
 */
@Component(service = Standbys.class, immediate = true)
public final class StandbyComponent implements Standbys {
  private final StandbyService.Services services;

  /** Null until the OSGi bundle for backups has started, which is after the core bundle. */
  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Replication replication;

  @Activate
  public StandbyComponent(
      @Reference EtcdProcess process,
      @Reference EtcdStandby etcd,
      @Reference EtcdCluster cluster,
      @Reference Gossip gossip,
      @Reference Questions questions) {
    services =
        new StandbyService.Services(
            process, etcd, cluster, gossip, questions, () -> Optional.ofNullable(replication));
  }

  @Override
  public StandbyControl open(NodeFiles files, StandbyHost host) {
    return new StandbyService(services, files, host);
  }
}
