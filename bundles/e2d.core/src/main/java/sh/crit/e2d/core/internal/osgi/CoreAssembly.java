package sh.crit.e2d.core.internal.osgi;

import static sh.crit.e2d.internal.runtime.Loop.BRIEF;
import static sh.crit.e2d.internal.runtime.Loop.LASTING;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineConfig.CoreConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.ThreadScheduler;
import sh.crit.e2d.core.internal.engine.owner.OwnerParts;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.core.internal.operation.restart.PodSetReader;
import sh.crit.e2d.core.internal.restore.StoreBackup;
import sh.crit.e2d.core.internal.restore.StoreRestorer;
import sh.crit.e2d.core.internal.service.ClusterManagerService;
import sh.crit.e2d.core.internal.service.SharedFacts;
import sh.crit.e2d.core.internal.state.FileOwnerMemory;
import sh.crit.e2d.core.internal.state.FileStateStore;
import sh.crit.e2d.core.internal.state.LostFiles;
import sh.crit.e2d.core.internal.state.RememberingStateStore;
import sh.crit.e2d.core.internal.state.StateStore;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.crypto.NodeCertificates;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.standby.StandbyControl;
import sh.crit.e2d.internal.standby.StandbyView;

/**
 * Builds the parts of the core bundle from the OSGi services and the configuration, and starts and
 * stops them.
 */
final class CoreAssembly implements AutoCloseable {
  private final String instance = UUID.randomUUID().toString();
  private final ThreadScheduler scheduler = new ThreadScheduler();
  private final ProviderDiscovery providers;
  private final SelfDiscovery discovery;
  private final CoreServices services;

  private final StandbyControl standby;
  private final LostFiles lost;
  private final StoreRestorer restorer;
  private final Engine engine;
  private final PodSetReader pods;
  private final OperationService operations;
  private final ClusterManagerService nodeService;
  private Gossip.Subscription facts = () -> {};
  private volatile CoreConfig config;

  CoreAssembly(CoreServices services, CoreConfig config, List<Path> memory, Runnable end) {
    this.services = services;
    this.config = config;

    NodeFiles files = new NodeFiles(Path.of(config.dataDir()));
    FileStateStore store = new FileStateStore(files.state());
    standby = services.standbys().open(files, new EngineHost(this));
    restorer = restorer(files);
    lost =
        new LostFiles(
            files, store, () -> standby.process().state().running(), services.data()::freeUpSpace);
    providers =
        new ProviderDiscovery(
            System::nanoTime,
            () -> ThreadLocalRandom.current().nextDouble(),
            () -> engine().providersChanged(),
            this::addresses,
            services.gossip()::sightings);
    discovery = new SelfDiscovery(providers, services.address(), this::addresses);
    selectDiscovery();
    NodeMemory.Fact data = new NodeMemory(files.dataDir(), memory).data();
    EngineParts parts = engineParts(new RememberingStateStore(store, data), files);
    engine = new Engine(EngineConfig.of(config, instance), parts, Brain::decide);
    pods = new PodSetReader(services.orchestrator(), this::matches, scheduler::nanos);
    operations = new OperationService(parts, engine, standby, services.undeletions(), pods);
    nodeService =
        new ClusterManagerService(
            parts,
            engine,
            operations,
            this::warnings,
            lost::warnings,
            () -> discovery.explained(providers.askNow()),
            services.snapshots(),
            () -> services.certificates().get().map(NodeCertificates::state).orElse(List.of()),
            standby::view,
            end);
  }

  /**
   * Creates the restorer. If etcd uses TLS, the restorer sends backups only to nodes that prove
   * that they belong to the cluster.
   */
  private StoreRestorer restorer(NodeFiles files) {
    boolean tls =
        Stream.of(config.peerUrl(), config.clientUrl()).anyMatch(url -> url.startsWith("https:"));
    Asker asker = tls ? Asker.CLUSTER : Asker.ANYBODY;
    return new StoreRestorer(
        files,
        () -> services.backups().get().map(standby::backups),
        services.snapshots(),
        services.restore(),
        services.content(),
        new StoreRestorer.Peers(
            services.questions(), asker, this::remaining, this::seen, System::nanoTime),
        standby::restoring);
  }

  private EngineParts engineParts(StateStore store, NodeFiles files) {
    return new EngineParts(
        scheduler,
        standby.process(),
        services.data(),
        services.cluster(),
        services.lock(),
        services.gossip(),
        discovery,
        store,
        restorer,
        new StoreBackup(() -> !config.backupUrl().isEmpty(), services.snapshots()),
        services.questions(),
        services.measurements(),
        OwnerParts.ofThisMachine(
            services.ownership(), new FileOwnerMemory(files), config.peerUrl()));
  }

  void start() {
    standby.start();
    engine.start();
    facts =
        services
            .questions()
            .answerInTurn(SharedFacts.TOPIC, Asker.ANYBODY, any -> nodeService.ownFacts());
    scheduler.repeat(
        "the exchange of facts", SharedFacts.INTERVAL, BRIEF, nodeService::gatherFacts);
    scheduler.repeat("the task watchdog", Duration.ofSeconds(15), BRIEF, Loop::interruptStuck);
    scheduler.repeat("the data file check", Duration.ofSeconds(5), BRIEF, this::checkFiles);
    scheduler.repeat(
        "restore progress logging", Duration.ofSeconds(5), BRIEF, restorer::logProgress);
    scheduler.repeat(
        "the restart for new settings",
        Duration.ofSeconds(3),
        LASTING,
        nodeService::followConfiguration);
    scheduler.repeat(
        "database space maintenance", Duration.ofSeconds(15), LASTING, nodeService::lookAfterSpace);
    scheduler.repeat(
        "CORRUPT alarm handling",
        Duration.ofSeconds(2),
        LASTING,
        operations.corruption()::maintain);
    scheduler.repeat(
        "the update of pods", Duration.ofSeconds(2), LASTING, operations.updates()::follow);
  }

  /** Passes a changed configuration to the running parts. */
  void reconfigure(CoreConfig changed) {
    config = changed;
    try {
      selectDiscovery();
    } finally {
      engine.reconfigure(EngineConfig.of(changed, instance));
    }
  }

  private void selectDiscovery() {
    providers.select(config.discoveryType(), matches(), EngineConfig.gossip(config).port());
  }

  private Map<String, String> matches() {
    return ProviderDiscovery.matches(config.discoveryMatches());
  }

  /** The addresses of this node and of all nodes seen in gossip. */
  private List<HostPort> addresses() {
    return Stream.concat(
            Stream.of(engine.config().gossip()),
            services.knownNodes().stream().map(NodeInfo::gossip))
        .toList();
  }

  /** The nodes seen in gossip, except those that are known never to return. */
  List<NodeInfo> remaining() {
    List<NodeInfo> gone =
        Optional.ofNullable(engine)
            .flatMap(Engine::snapshot)
            .map(at -> Brain.gone(engine.config().spec(), at.seen(), at.atNanos()))
            .orElse(List.of());
    return services.knownNodes().stream().filter(node -> !gone.contains(node)).toList();
  }

  private void checkFiles() {
    lost.check();
    restorer.tidyShared();
  }

  private List<Notice> warnings() {
    return Notice.concat(
        WarningCode.TASK_FAILED.all(Loop.problems()),
        WarningCode.FILES_MISSING.all(lost.warnings()),
        WarningCode.DISCOVERY.all(discovery.warnings().toList()),
        WarningCode.DISCOVERY.all(providers.warnings()),
        WarningCode.PODS.all(pods.warnings()),
        WarningCode.STANDBY_REPLICATION.all(
            standby.view().map(StandbyView::problem).filter(line -> !line.isEmpty())),
        services.warnings().get().stream().flatMap(source -> source.notices().stream()).toList());
  }

  List<Finding> findings(String node) {
    return Stream.concat(discovery.findings(node), providers.findings(node).stream()).toList();
  }

  Optional<Observation> seen() {
    // The engine may still be null, because other nodes can send requests before it exists.
    return Optional.ofNullable(engine).flatMap(Engine::snapshot).map(EngineState::seen);
  }

  CoreConfig config() {
    return config;
  }

  Engine engine() {
    return engine;
  }

  OperationService operations() {
    return operations;
  }

  ProviderDiscovery providers() {
    return providers;
  }

  ClusterManagerService nodeService() {
    return nodeService;
  }

  /** Stops all work; etcd keeps running. */
  @Override
  public void close() {
    facts.close();
    operations.close();
    standby.close();
    engine.close();
    restorer.close();
    scheduler.close();
    providers.close();
  }
}
