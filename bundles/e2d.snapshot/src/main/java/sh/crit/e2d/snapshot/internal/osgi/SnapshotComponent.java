package sh.crit.e2d.snapshot.internal.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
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
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.ControlPlanes;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.assembly.StoreServices;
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

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final Stores stores = new Stores();
  private final Map<ServiceReference<?>, LazyStorage> plugins = new ConcurrentHashMap<>();
  private final AtomicReference<NodeService> nodeService = new AtomicReference<>();
  private final AtomicReference<Gossip> gossip = new AtomicReference<>();

  private final PeerQuestions keys = new PeerQuestions("backup-keys");
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("e2d-stores"));
  private final BundleContext context;
  private final EtcdCluster cluster;
  private final List<RunningStore> running = new ArrayList<>();
  private final List<ServiceRegistration<?>> services = new ArrayList<>();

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
    NodeParts parts =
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
            runsNode());
    for (BackupSettings settings :
        BackupSettings.of(config, NodeMemory.ofNode(context::getProperty), cipher)) {
      running.add(new RunningStore(settings, parts));
    }
    for (RunningStore store : running) {
      store
          .node
          .traffic()
          .include(
              () -> store.traffic.ask(sightings(), nodeService().map(NodeService::nodeStatus)));
      store.node.excuseOthersWhile(this::isUpgrading);
      store.node.start();
    }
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
    running.forEach(store -> store.node.bind(present));
  }

  void unsetComparison(DataComparison gone) {
    running.forEach(store -> store.node.unbind(gone));
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "unsetControlPlanes")
  void setControlPlanes(ControlPlanes present) {
    running.forEach(store -> store.node.controlPlane().bind(present));
  }

  void unsetControlPlanes(ControlPlanes gone) {
    running.forEach(store -> store.node.controlPlane().unbind(gone));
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
    running.forEach(store -> store.traffic.serve(present, any -> store.node.traffic().answer()));
    keys.serve(present, any -> running.getFirst().node.rotation().announcement());
  }

  void unsetQuestions(Questions gone) {
    running.forEach(store -> store.traffic.leave(gone));
    keys.leave(gone);
  }

  /**
   * Registers the services. OSGi calls this after {@link #addStorage}, so that their users see
   * every storage plugin that is present.
   */
  @Activate
  void register() {
    List<BackupNode> nodes = running.stream().map(store -> store.node).toList();
    StoreServices all = StoreServices.of(nodes, threads, running.getFirst().timing::elapsed);
    offer(Snapshots.class, all.snapshots());
    offer(Replication.class, nodes.getFirst().replication());
    offer(StoredHistory.class, nodes.getFirst().history());
    offer(Backups.class, all.backups());
    offer(StoreOwnership.class, all.ownership());
    for (RunningStore store : running) {
      offer(PlatformCheck.class, store.node.service()::check);
      offer(WarningSource.class, store.node);
      store.node.catchUp();
      if (runsNode()) {
        store.rotate(() -> keys.ask(sightings(), Optional.empty()));
      }
    }
  }

  private <S> void offer(Class<S> type, S service) {
    services.add(context.registerService(type, service, null));
  }

  /** Whether this process is a node or a companion, and not an offline command. */
  private boolean runsNode() {
    return context.getProperty("e2d.dataDir") != null;
  }

  @Deactivate
  void deactivate() {
    services.forEach(ServiceRegistration::unregister);
    threads.shutdownNow();
    running.forEach(RunningStore::close);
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
    return keys.questions()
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
