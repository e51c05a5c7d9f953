package sh.crit.e2d.snapshot.internal.osgi;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlatformCheck;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.ControlPlanes;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.BackupSettings.SnapshotConfig;
import sh.crit.e2d.snapshot.internal.store.Disks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.StorageProvider;

/**
 * Registers the OSGi services for backups. A configuration change recreates all of them, whereas
 * storage plugins may be added and removed at any time. The references to the core bundle's
 * services are optional, because that bundle uses the backups before its own services exist.
 */
@Component(
    configurationPid = "sh.crit.e2d.snapshot",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = SnapshotConfig.class)
public final class SnapshotComponent {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotComponent.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration KEY_INTERVAL = Duration.ofSeconds(3);

  private final Stores stores = new Stores();
  private final Map<ServiceReference<?>, LazyStorage> plugins = new ConcurrentHashMap<>();
  private final AtomicReference<NodeService> nodeService = new AtomicReference<>();
  private final AtomicReference<Gossip> gossip = new AtomicReference<>();
  private final PeerQuestions peers = new PeerQuestions("store-traffic");
  private final PeerQuestions keys = new PeerQuestions("backup-keys");
  private final Loop rotation =
      new Loop("the rotation of the backup key", Loop.LASTING, LOG::error);
  private final ThreadTiming timing = new ThreadTiming();
  private final BundleContext context;
  private final EtcdCluster cluster;
  private final BackupNode node;
  private List<ServiceRegistration<?>> services = List.of();

  @Activate
  public SnapshotComponent(
      BundleContext context,
      @Reference EtcdCluster cluster,
      @Reference EtcdContent content,
      @Reference EtcdRestore restore,
      @Reference EtcdChanges changes,
      @Reference SnapshotCipher cipher,
      SnapshotConfig config)
      throws E2dException {
    this.context = context;
    this.cluster = cluster;
    node =
        new BackupNode(
            BackupSettings.of(config, NodeMemory.ofNode(context::getProperty), cipher),
            new NodeParts(
                stores,
                cluster,
                content,
                restore,
                changes,
                cipher,
                this::leads,
                this::name,
                this::source,
                Disks.SYSTEM,
                runsNode()),
            Runtime.getRuntime().availableProcessors(),
            timing,
            new SecureRandom());
    node.traffic()
        .include(() -> peers.ask(sightings(), nodeService().map(NodeService::nodeStatus)));
    node.excuseOthersWhile(this::isUpgrading);
    node.start();
  }

  @Reference(
      cardinality = ReferenceCardinality.MULTIPLE,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "removeStorage")
  void addStorage(ServiceReference<StorageProvider> reference) {
    stores.add(plugins.computeIfAbsent(reference, any -> new LazyStorage(context, reference)));
  }

  void removeStorage(ServiceReference<StorageProvider> reference) {
    stores.remove(plugins.remove(reference));
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "unsetNodeService")
  void setNodeService(NodeService present) {
    nodeService.set(present);
  }

  void unsetNodeService(NodeService gone) {
    nodeService.compareAndSet(gone, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "unsetComparison")
  void setComparison(DataComparison present) {
    node.bind(present);
  }

  void unsetComparison(DataComparison gone) {
    node.unbind(gone);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "unsetControlPlanes")
  void setControlPlanes(ControlPlanes present) {
    node.controlPlane().bind(present);
  }

  void unsetControlPlanes(ControlPlanes gone) {
    node.controlPlane().unbind(gone);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "unsetGossip")
  void setGossip(Gossip present) {
    gossip.set(present);
  }

  void unsetGossip(Gossip gone) {
    gossip.compareAndSet(gone, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "unsetQuestions")
  void setQuestions(Questions present) {
    peers.serve(present, any -> node.traffic().answer());
    keys.serve(present, any -> node.rotation().announcement());
  }

  void unsetQuestions(Questions gone) {
    peers.leave(gone);
    keys.leave(gone);
  }

  /**
   * Registers the services. OSGi calls this after {@link #addStorage}, so that their users see
   * every storage plugin that is present.
   */
  @Activate
  void register() {
    services =
        List.of(
            context.registerService(Snapshots.class, node.service(), null),
            context.registerService(Replication.class, node.replication(), null),
            context.registerService(StoredHistory.class, node.history(), null),
            context.registerService(Backups.class, node.backups(), null),
            context.registerService(StoreOwnership.class, node.ownership(), null),
            context.registerService(PlatformCheck.class, node.service()::check, null),
            context.registerService(WarningSource.class, node, null));
    node.catchUp();
    if (runsNode()) {
      rotation.repeatOn(timing::after, Duration.ZERO, this::rotate, KEY_INTERVAL);
    }
  }

  /** Whether this process is a node or a companion, and not an offline command. */
  private boolean runsNode() {
    return context.getProperty("e2d.dataDir") != null;
  }

  private Duration rotate() {
    node.rotation().turn(() -> keys.ask(sightings(), Optional.empty()));
    return KEY_INTERVAL;
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    rotation.close();
    timing.close();
    node.close();
  }

  /**
   * Whether this node's member is the leader. If the node's status has no leader, asks the member
   * directly, because on a busy node the cluster status query may time out for minutes while its
   * etcd is the leader.
   */
  private boolean leads() {
    return status()
        .filter(
            status -> status.state() == NodeStatus.RUNNING || status.state() == NodeStatus.DEGRADED)
        .filter(status ->
            status.leader().isEmpty()
                ? reportsThatItLeads(status.clientUrl())
                : status.leader().equals(status.node()))
        .isPresent();
  }

  /**
   * Whether the member reports itself as the leader. A leader that loses its quorum steps down
   * within an election timeout.
   */
  private boolean reportsThatItLeads(String clientUrl) {
    try {
      EtcdCluster.MemberStatus member = cluster.status(clientUrl, DEADLINE);
      return member.leaderId() == member.memberId();
    } catch (E2dException e) {
      return false;
    }
  }

  private boolean isUpgrading() {
    return peers
        .questions()
        .filter(questions -> VersionOnePeers.anyRecordsNothing(questions, sightings()))
        .isPresent();
  }

  private String name() {
    return status().map(NodeStatusView::node).orElse("");
  }

  private String source() {
    return status().map(NodeStatusView::clientUrl).orElse("");
  }

  /**
   * Returns the local status rather than the full status, which waits for every member. The
   * recorder of incremental backups needs the status several times in each iteration.
   */
  private Optional<NodeStatusView> status() {
    return nodeService().map(NodeService::localStatus);
  }

  private Optional<NodeService> nodeService() {
    return Optional.ofNullable(nodeService.get());
  }

  private List<PeerSighting> sightings() {
    return Optional.ofNullable(gossip.get()).map(Gossip::sightings).orElse(List.of());
  }
}
