package sh.crit.e2d.etcd.client.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;

/** Registers the services that talk to members, over one set of connections. */
@Component(configurationPid = "sh.crit.e2d.etcd", configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class EtcdClusterComponent {
  private final EtcdClient client;
  private final List<ServiceRegistration<?>> services = new ArrayList<>();

  /** Does not connect to other nodes yet. */
  @Activate
  public EtcdClusterComponent(BundleContext context, EtcdConfig config) {
    client = new EtcdClient(config);
    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    register(context, EtcdContent.class, client.content());
    register(context, EtcdChanges.class, client.changes(files.home()));
    Supplier<List<String>> flags = EtcdClient.flagsInForce(config);
    register(
        context,
        EtcdStatistics.class,
        client.statistics(() -> new MetricsListeners(flags.get(), config.companion())));
    register(context, EtcdKeys.class, client.keys(config.flags()));
    register(context, EtcdUsers.class, client.users(config.flags()));
    if (!config.companion()) {
      register(context, EtcdRecords.class, client.records(files.database()));
      register(context, DatabaseRecords.class, new RecordReader(files.database()));
      register(context, EtcdStandby.class, client.standby(Duration.ofSeconds(3)));
      register(
          context, WarningSource.class, CodedWarnings.of(WarningCode.ETCD_AUTH, client::warnings));
      register(context, EtcdLock.class, client.lock(() -> LockOwner.of(config)));
    } else {
      register(
          context,
          EtcdLock.class,
          client.companionLock(() -> LockOwner.of(config), InstantSource.system()));
    }
    register(context, EtcdCluster.class, client.cluster());
    if (Boolean.parseBoolean(context.getProperty("e2d.join.likely"))) {
      DaemonThreads.start("e2d-etcd-preload", () -> client.preload(config.advertiseClientUrl()));
    }
  }

  private <T> void register(BundleContext context, Class<T> type, T service) {
    services.add(context.registerService(type, service, null));
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    client.close();
  }
}
