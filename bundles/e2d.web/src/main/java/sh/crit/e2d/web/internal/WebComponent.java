package sh.crit.e2d.web.internal;

import static org.osgi.service.component.annotations.ReferenceCardinality.OPTIONAL;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdUsers;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.keyspace.MassDeletions;
import sh.crit.e2d.internal.node.DeliveryView;
import sh.crit.e2d.internal.node.Monitoring;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.PageView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Serves health, metrics and the status page, and sends alerts. It stays active while other
 * services come and go.
 */
@Component(
    service = {WarningSource.class, Monitoring.class},
    immediate = true,
    configurationPid = "sh.crit.e2d.web",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = WebConfig.class)
public final class WebComponent implements WarningSource, Monitoring, Sources {
  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile NodeService nodeService;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile Snapshots snapshots;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile EtcdCluster cluster;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile EtcdStatistics statistics;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile EtcdUsers users;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile KeyUsage usage;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile MassDeletions deletions;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile ClientCertificates clients;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile Gossip gossip;

  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile Questions questions;

  /**
   * The service is obtained only on demand, so that a node that needs no status page tokens does
   * not load the cryptography classes.
   */
  @Reference(cardinality = OPTIONAL, policyOption = GREEDY)
  volatile ServiceReference<ClusterKeys> keys;

  private volatile WebService service;

  @Activate
  void activate(BundleContext context, WebConfig config) {
    String version = Optional.ofNullable(context.getProperty("e2d.version")).orElse("");
    service =
        new WebService(
            config,
            new NodeFiles(Path.of(config.dataDir())),
            version,
            this,
            () -> Optional.ofNullable(keys).map(context::getService));
  }

  @Deactivate
  void close() {
    service.close();
  }

  @Override
  public Optional<NodeService> nodeService() {
    return Optional.ofNullable(nodeService);
  }

  @Override
  public Optional<Snapshots> snapshots() {
    return Optional.ofNullable(snapshots);
  }

  @Override
  public Optional<EtcdCluster> cluster() {
    return Optional.ofNullable(cluster);
  }

  @Override
  public Optional<EtcdStatistics> statistics() {
    return Optional.ofNullable(statistics);
  }

  @Override
  public Optional<EtcdUsers> users() {
    return Optional.ofNullable(users);
  }

  @Override
  public Optional<KeyUsage> usage() {
    return Optional.ofNullable(usage);
  }

  @Override
  public Optional<MassDeletions> deletions() {
    return Optional.ofNullable(deletions);
  }

  @Override
  public List<ClientCertificateView> clientCertificates() {
    return Optional.ofNullable(clients).map(ClientCertificates::remembered).orElse(List.of());
  }

  @Override
  public Optional<Gossip> gossip() {
    return Optional.ofNullable(gossip);
  }

  @Override
  public Optional<Questions> questions() {
    return Optional.ofNullable(questions);
  }

  @Override
  public List<String> warnings() {
    return Notice.messages(notices());
  }

  @Override
  public List<Notice> notices() {
    return service.notices();
  }

  @Override
  public PageView page() throws E2dException {
    return service.page();
  }

  @Override
  public List<DeliveryView> testAlert() throws E2dException {
    return service.testAlert();
  }

  @Override
  public String metrics() {
    return service.metrics();
  }
}
