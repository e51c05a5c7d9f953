package sh.crit.e2d.core.internal.osgi;

import static sh.crit.e2d.spi.notice.Loop.BRIEF;
import static sh.crit.e2d.spi.notice.Loop.LASTING;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.NodeInfo;
import sh.crit.e2d.api.model.PeerSighting;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.CertificateView;
import sh.crit.e2d.api.service.DiscoveryView;
import sh.crit.e2d.api.service.ExplanationView;
import sh.crit.e2d.api.service.HealthView;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.api.service.OrderView;
import sh.crit.e2d.api.service.PastOrderView;
import sh.crit.e2d.api.service.PlanView;
import sh.crit.e2d.api.service.Snapshots;
import sh.crit.e2d.api.service.SpaceView;
import sh.crit.e2d.api.service.StandbyView;
import sh.crit.e2d.api.service.StatusView;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.ThreadScheduler;
import sh.crit.e2d.core.internal.restore.StoreBackup;
import sh.crit.e2d.core.internal.restore.StoreRestorer;
import sh.crit.e2d.core.internal.service.ApplianceService;
import sh.crit.e2d.core.internal.standby.StandbyService;
import sh.crit.e2d.core.internal.state.FileStateStore;
import sh.crit.e2d.core.internal.state.LostFiles;
import sh.crit.e2d.spi.crypto.NodeCertificates;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.etcd.DataDirectory;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.etcd.EtcdContent;
import sh.crit.e2d.spi.etcd.EtcdLock;
import sh.crit.e2d.spi.etcd.EtcdProcess;
import sh.crit.e2d.spi.etcd.EtcdRestore;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.gossip.Gossip;
import sh.crit.e2d.spi.gossip.Questions;
import sh.crit.e2d.spi.gossip.Questions.Asker;
import sh.crit.e2d.spi.notice.Loop;
import sh.crit.e2d.spi.notice.WarningSource;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.snapshot.Replication;

/**
 * Connects the engine with services and the configuration. A changed configuration is passed to the
 * running engine; a changed service causes a new engine, while etcd keeps serving.
 */
@Component(
    service = Appliance.class,
    immediate = true,
    configurationPid = "sh.crit.e2d.core",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = CoreConfig.class)
public final class CoreComponent implements Appliance {
  private final String instance = UUID.randomUUID().toString();
  private final ProviderRegistry providers =
      new ProviderRegistry(System::nanoTime, () -> ThreadLocalRandom.current().nextDouble());
  private final ThreadScheduler scheduler = new ThreadScheduler();
  private final List<WarningSource> warnings = new CopyOnWriteArrayList<>();
  private final AtomicReference<Backups> backups = new AtomicReference<>();
  private final AtomicReference<Snapshots> snapshots = new AtomicReference<>();
  private final AtomicReference<NodeCertificates> certificates = new AtomicReference<>();
  private final AtomicReference<Replication> replication = new AtomicReference<>();
  private volatile boolean backsUp;
  private final StandbyService standby;
  private final LostFiles lost;
  private final StoreRestorer restorer;
  private final boolean secured;
  private final BundleContext context;
  private final Engine engine;
  private final ApplianceService appliance;

  /** Starts the engine. */
  @Activate
  public CoreComponent(
      BundleContext context,
      @Reference EtcdProcess process,
      @Reference DataDirectory data,
      @Reference EtcdCluster cluster,
      @Reference EtcdLock lock,
      @Reference Gossip gossip,
      @Reference EtcdRestore restore,
      @Reference EtcdContent content,
      @Reference Questions questions,
      @Reference EtcdStandby mirror,
      CoreConfig config) {
    this.context = context;
    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    FileStateStore store = new FileStateStore(files.state());
    StoreRestorer.Peers others = others(config, questions, gossip);
    restorer = new StoreRestorer(files, this::backups, this::snapshots, restore, content, others);
    standby = standby(files, process, mirror, cluster, others);
    EngineParts parts =
        new EngineParts(
            scheduler,
            standby.process(),
            data,
            cluster,
            lock,
            gossip,
            providers,
            store,
            restorer,
            new StoreBackup(() -> backsUp, this::snapshots),
            questions);
    lost = new LostFiles(files, store, () -> process.state().running());
    secured = gossip.state().secured();
    select(config);
    engine = new Engine(EngineConfigs.of(config, instance, secured), parts, Brain::decide);
    appliance =
        new ApplianceService(
            parts,
            engine,
            this::warnings,
            lost::warnings,
            providers::look,
            this::snapshots,
            this::certificates);
    start(gossip);
  }

  private StandbyService standby(
      NodeFiles files,
      EtcdProcess process,
      EtcdStandby etcd,
      EtcdCluster cluster,
      StoreRestorer.Peers others) {
    Supplier<Optional<Replication>> stores = () -> Optional.ofNullable(replication.get());
    return new StandbyService(
        new StandbyService.Services(
            scheduler, files, process, etcd, cluster, stores, others.questions(), others.heard()));
  }

  private void start(Gossip gossip) {
    restorer.tell(standby::restoring);
    appliance.orders().accept(standby);
    standby.start(engine, appliance.orders());
    providers.serve(engine::providersChanged, () -> addresses(gossip), gossip::sightings);
    engine.start();
    scheduler.repeat("the watch over loops", Duration.ofSeconds(15), BRIEF, Loop::interruptStuck);
    scheduler.repeat("the check of the files", Duration.ofSeconds(5), BRIEF, this::lookAtFiles);
    scheduler.repeat(
        "the restart for new settings",
        Duration.ofSeconds(3),
        LASTING,
        appliance::followConfiguration);
    scheduler.repeat(
        "the care of space", Duration.ofSeconds(15), LASTING, appliance::lookAfterSpace);
  }

  /**
   * If etcd requires client certificates, backups are sent only to nodes that prove to belong to
   * the cluster.
   */
  private StoreRestorer.Peers others(CoreConfig config, Questions questions, Gossip gossip) {
    Asker asker = EngineConfigs.isGuarded(config) ? Asker.CLUSTER : Asker.ANYBODY;
    return new StoreRestorer.Peers(
        questions, asker, () -> heard(gossip), this::seen, System::nanoTime);
  }

  private static List<NodeInfo> heard(Gossip gossip) {
    return gossip.sightings().stream().map(PeerSighting::info).toList();
  }

  private Optional<Observation> seen() {
    // Other nodes may ask before an engine exists.
    return Optional.ofNullable(engine).flatMap(Engine::snapshot).map(EngineState::seen);
  }

  /** Addresses of this node and of all nodes heard. */
  private List<HostPort> addresses(Gossip gossip) {
    return Stream.concat(
            Stream.of(engine.config().gossip()), heard(gossip).stream().map(NodeInfo::gossip))
        .toList();
  }

  private void lookAtFiles() {
    lost.look();
    restorer.tidyShared();
  }

  @Reference(
      cardinality = ReferenceCardinality.MULTIPLE,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "removeWarnings")
  void addWarnings(WarningSource source) {
    warnings.add(source);
  }

  void removeWarnings(WarningSource source) {
    warnings.remove(source);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeBackups")
  void addBackups(Backups service) {
    backups.set(service);
    engine.providersChanged();
  }

  void removeBackups(Backups service) {
    backups.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeReplication")
  void addReplication(Replication service) {
    replication.set(service);
  }

  void removeReplication(Replication service) {
    replication.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeSnapshots")
  void addSnapshots(Snapshots service) {
    snapshots.set(service);
  }

  void removeSnapshots(Snapshots service) {
    snapshots.compareAndSet(service, null);
  }

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policy = ReferencePolicy.DYNAMIC,
      policyOption = ReferencePolicyOption.GREEDY,
      unbind = "removeCertificates")
  void addCertificates(NodeCertificates service) {
    certificates.set(service);
  }

  void removeCertificates(NodeCertificates service) {
    certificates.compareAndSet(service, null);
  }

  private Optional<Backups> backups() {
    return Optional.ofNullable(backups.get()).map(standby::backups);
  }

  private Optional<Snapshots> snapshots() {
    return Optional.ofNullable(snapshots.get());
  }

  private List<CertificateView> certificates() {
    return Optional.ofNullable(certificates.get()).map(NodeCertificates::state).orElse(List.of());
  }

  private List<String> warnings() {
    return Stream.of(
            Loop.problems().stream(),
            lost.warnings().stream(),
            providers.warnings().stream(),
            standby.view().map(StandbyView::problem).filter(line -> !line.isEmpty()).stream(),
            warnings.stream().flatMap(source -> source.warnings().stream()))
        .flatMap(each -> each)
        .toList();
  }

  @Reference(
      cardinality = ReferenceCardinality.MULTIPLE,
      policy = ReferencePolicy.DYNAMIC,
      unbind = "removeDiscovery")
  void addDiscovery(ServiceReference<DiscoveryProvider> reference) {
    providers.add(LazyProvider.type(reference), new LazyProvider(context, reference));
    engine.providersChanged();
  }

  void removeDiscovery(ServiceReference<DiscoveryProvider> reference) {
    providers.remove(LazyProvider.type(reference), new LazyProvider(context, reference));
    engine.providersChanged();
  }

  @Modified
  void modified(CoreConfig config) {
    try {
      select(config);
    } finally {
      engine.reconfigure(EngineConfigs.of(config, instance, secured));
    }
  }

  @Deactivate
  void deactivate() {
    appliance.orders().close();
    standby.close();
    engine.close();
    restorer.close();
    scheduler.close();
    providers.close();
  }

  private void select(CoreConfig config) {
    backsUp = !config.backupUrl().isEmpty();
    standby.configure(config.backupUrl(), config.follow());
    providers.select(
        config.discoveryType(),
        ProviderRegistry.matches(config.discoveryMatches()),
        EngineConfigs.gossip(config).port());
  }

  @Override
  public StatusView status() {
    return appliance.status().with(standby.view());
  }

  @Override
  public List<MemberView> members() throws E2dException {
    return appliance.members();
  }

  @Override
  public DiscoveryView discover() {
    return appliance.discover();
  }

  @Override
  public PlanView plan() {
    return appliance.plan();
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return appliance.explain(limit);
  }

  @Override
  public HealthView health() {
    return appliance.health();
  }

  @Override
  public Optional<SpaceView> space() {
    return appliance.space();
  }

  @Override
  public OrderView order(Order order, Consumer<String> progress) throws E2dException {
    return appliance.order(order, progress);
  }

  @Override
  public List<PastOrderView> pastOrders() {
    return appliance.pastOrders();
  }

  @Override
  public List<String> newerBackups(String backup) throws E2dException {
    return appliance.newerBackups(backup);
  }

  @Override
  public void shutdown() throws E2dException {
    appliance.shutdown();
    FrameworkStop.begin(context);
  }
}
