package sh.crit.e2d.core.internal;

import static sh.crit.e2d.core.internal.HandScheduler.NOW;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.common.time.MaintenanceWindow;
import sh.crit.e2d.core.internal.engine.DecisionMaker;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.owner.OwnerParts;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.core.internal.operation.maintenance.SpaceMaintenance;
import sh.crit.e2d.core.internal.operation.restart.ConfigReconciler;
import sh.crit.e2d.core.internal.operation.restart.PodSetReader;
import sh.crit.e2d.core.internal.service.ClusterManagerService;
import sh.crit.e2d.core.internal.state.FileOwnerMemory;
import sh.crit.e2d.core.internal.state.StateStore;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.etcd.data.DataDirectory;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.Orchestrator;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.standby.StandbyOperations;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.StoreOwnership;

/** Node n1 of a cluster of three, with an engine that never acts by itself. */
public final class OperationBench {
  public final HandScheduler scheduler = new HandScheduler();
  public final BenchEtcds etcds = new BenchEtcds();
  public final List<EtcdLaunch> launches = new ArrayList<>();
  public final List<Duration> stops = new ArrayList<>();
  public final List<Duration> suspensions = new ArrayList<>();
  public final List<PeerSighting> sightings = new ArrayList<>();
  public final List<NodeInfo> published = new ArrayList<>();
  public NodeState state = NodeState.NEW;
  public DataDescriptor onDisk = DataDescriptor.absent();
  public String name = "n1";
  public boolean unused;
  public boolean running;
  public boolean securedGossip = true;
  public MachineNotice notice = MachineNotice.NONE;

  /** How etcd ended when it was last started, and when it was started again. */
  public Optional<EtcdExit> lastExit = Optional.empty();

  private int exits;

  public String backupUrl = "";
  public boolean defragmenting = true;
  public String maintenanceWindow = "";
  public List<CertificateView> certificates = List.of();
  public Optional<StandbyView> standby = Optional.empty();
  public List<String> warnings = List.of();

  /** The scheme of the node's URLs. The cluster may use another. */
  public String scheme = "http:";

  /** The measurements of the peers that are heard from now on. */
  public Measurements seenMeasurements = Measurements.NONE;

  public Optional<OwnerInfo> seenOwner =
      Optional.of(new OwnerInfo("", "", OwnerInfo.State.NONE, "", "", ""));

  public final BenchBackups backups = new BenchBackups();
  public final BenchLock lock = new BenchLock();
  public final BenchBinaryManager binaryManager = new BenchBinaryManager(etcds, () -> running);
  public final BenchSafeguard preChangeBackup = new BenchSafeguard();
  public final BenchQuestions questions = new BenchQuestions();
  public final List<String> progress = new ArrayList<>();

  /** Answers the question whether the cluster has a quorum elsewhere. */
  public StoreOwnership probes = participant -> Ownership.VACANT;

  public Optional<Orchestrator> orchestrator = Optional.empty();
  public final PodSetReader pods = new PodSetReader(() -> orchestrator, Map::of, scheduler::nanos);
  private final LocalEtcd process = new LocalEtcd();
  private Engine latest;

  /** The node in its current state. */
  public EngineParts parts() {
    return parts(new BenchDiscovery(notice));
  }

  private EngineParts parts(Discovery discovery) {
    return new EngineParts(
        scheduler,
        process,
        new Disk(),
        etcds,
        lock,
        new Seen(),
        discovery,
        new Memory(),
        backups,
        preChangeBackup,
        questions,
        () -> Measurements.NONE,
        new OwnerParts(
            () ->
                Optional.of(participant ->
                    participant.intent() == Participant.Intent.PROBE
                        ? probes.turn(participant)
                        : Ownership.VACANT),
            new FileOwnerMemory(new NodeFiles(Path.of("/nonexistent"))),
            "",
            "",
            "",
            () -> 0));
  }

  /** A peer that was last heard this long ago. */
  public void reachable(String name, int node, Duration ago, boolean runs, DataDescriptor data) {
    reachable(name, node, ago, runs, data, Optional.of(Stance.ACTIVE));
  }

  /** The same, with the peer's administrative state. */
  public void reachable(
      String name,
      int node,
      Duration ago,
      boolean runs,
      DataDescriptor data,
      Optional<Stance> stance) {
    reachable(name, node, ago, runs, data, stance, Optional.empty());
  }

  /** A peer with an operation to restore a backup. */
  public void reachable(
      String name,
      int node,
      Duration ago,
      boolean runs,
      DataDescriptor data,
      InPlaceRestoreRecord inPlaceRestore) {
    reachable(name, node, ago, runs, data, Optional.of(Stance.ACTIVE), Optional.of(inPlaceRestore));
  }

  private void reachable(
      String name,
      int node,
      Duration ago,
      boolean runs,
      DataDescriptor data,
      Optional<Stance> stance,
      Optional<InPlaceRestoreRecord> inPlaceRestore) {
    sightings.add(
        new PeerSighting(
            new NodeInfo(
                name,
                "i" + node,
                "http://10.0.0." + node + ":2380",
                "http://10.0.0." + node + ":2379",
                new HostPort("10.0.0." + node, 7980),
                3,
                "token",
                NodeStatus.WAITING,
                "",
                runs,
                data,
                BootstrapRecord.NONE,
                Optional.empty(),
                List.of(),
                stance,
                inPlaceRestore,
                0,
                Optional.empty(),
                Optional.of(seenMeasurements),
                Optional.empty(),
                seenOwner),
            scheduler.nanos() - ago.toNanos()));
  }

  /** Makes a change whenever an operation waits, and lets the engine observe it. */
  public void duringPause(Runnable change) {
    scheduler.duringPause =
        () -> {
          change.run();
          scheduler.pass(Duration.ofSeconds(1));
          latest.providersChanged();
        };
  }

  /** Gives an operation after the engine has observed everything. */
  public OperationView operation(Operation.Kind kind, String subject) throws E2dException {
    return operation(kind, subject, false);
  }

  /** The same, with or without a backup first. */
  public OperationView operation(Operation.Kind kind, String subject, boolean withoutBackup)
      throws E2dException {
    OperationService operations = operations();
    OperationView plan =
        operations.operation(new Operation(kind, subject, "", withoutBackup), progress::add);
    return plan.done()
        ? plan
        : operations.operation(
            new Operation(kind, subject, plan.planId(), withoutBackup), progress::add);
  }

  /** The plan of an operation that needs a confirmation. */
  public List<String> plan(Operation.Kind kind, String subject) throws E2dException {
    return plan(kind, subject, false).effects();
  }

  /** The plan with its ID. */
  public OperationView plan(Operation.Kind kind, String subject, boolean withoutBackup)
      throws E2dException {
    return operations().operation(new Operation(kind, subject, "", withoutBackup), progress::add);
  }

  /** An operation as typed, with a plan ID. */
  public OperationView confirm(Operation operation) throws E2dException {
    return operations().operation(operation, progress::add);
  }

  /** What the engine decides on. */
  public Observation observed() {
    return engine().snapshot().orElseThrow().seen();
  }

  /** The service for operations, after the engine has observed everything. */
  public OperationService operations() {
    return new OperationService(parts(), engine(), scheduler, pods);
  }

  /** The operations with those that other bundles plan. */
  public OperationService operations(StandbyOperations standby, Undeletions undeletions) {
    return new OperationService(parts(), engine(), standby, () -> Optional.of(undeletions), pods);
  }

  /** The reconciler of the configuration, after the engine has observed everything. */
  public ConfigReconciler reconciler() {
    Engine engine = engine();
    return new ConfigReconciler(parts(), engine, new OperationService(parts(), engine, scheduler));
  }

  /** The keeper of the database's space, after the engine has observed everything. */
  public SpaceMaintenance spaceKeeper() {
    return operations().space();
  }

  /** The service for commands and monitoring, after the engine has observed everything. */
  public ClusterManagerService service() {
    return service(engine());
  }

  /** Makes the engine of the last service decide again. */
  public void observeAgain() {
    latest.providersChanged();
    scheduler.run();
  }

  public ClusterManagerService service(Engine engine) {
    DiscoveryView nobody = new DiscoveryView("static", List.of(), List.of(), List.of(), "", 1);
    OperationService operations = new OperationService(parts(), engine, OperationWait.REAL);
    return new ClusterManagerService(
        parts(),
        engine,
        operations,
        () -> WarningCode.OTHER.all(warnings),
        List::of,
        () -> nobody,
        Optional::empty,
        () -> certificates,
        () -> standby,
        () -> {});
  }

  private EngineConfig config() {
    Duration minute = Duration.ofMinutes(1);
    return new EngineConfig(
        name,
        "i1",
        "m1",
        Observations.PEER_URL.replaceFirst("^http:", scheme),
        Observations.CLIENT_URL.replaceFirst("^http:", scheme),
        Observations.GOSSIP,
        ClusterSpec.of(3, "token", minute, minute),
        backupUrl,
        "",
        minute,
        defragmenting,
        MaintenanceWindow.ifSet(maintenanceWindow));
  }

  /** An engine with this discovery and these decisions, which has not been started. */
  public Engine engine(Discovery discovery, DecisionMaker decisions) {
    return new Engine(config(), parts(discovery), decisions);
  }

  private Engine engine() {
    Engine engine =
        new Engine(
            config(),
            parts(),
            (spec, seen, memory, now) ->
                new Decision(
                    Situation.NONE,
                    NodeStatus.WAITING,
                    "watching",
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    memory));
    latest = engine;
    engine.start();
    scheduler.run();
    if (lastExit.isPresent()) {
      exits++;
      engine.providersChanged();
      scheduler.run();
    }
    return engine;
  }

  private final class LocalEtcd implements EtcdProcess {
    @Override
    public void start(EtcdLaunch launch) {
      launches.add(launch);
      running = true;
    }

    @Override
    public void stop(Duration timeout) {
      stops.add(timeout);
      running = false;
    }

    @Override
    public void suspend(Duration time) {
      suspensions.add(time);
    }

    @Override
    public EtcdProcessState state() {
      return new EtcdProcessState(running, running ? 7 : 0, false, NOW - 1 + exits, lastExit);
    }

    @Override
    public String version() {
      return launches.isEmpty() ? etcds.version : binaryManager.version;
    }

    @Override
    public BinaryManager binaryManager() {
      return binaryManager;
    }

    @Override
    public EtcdProcess.Subscription onChange(Runnable listener) {
      return () -> {};
    }

    @Override
    public void abort() throws E2dException {
      stop(Duration.ZERO);
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public void admitClients(BooleanSupplier admitted) {}

    @Override
    public void permitRestart(RestartPermit permit) throws E2dException {}

    @Override
    public int configurationStamp() {
      return 0;
    }

    @Override
    public void forbidRestart() throws E2dException {}
  }

  private final class Disk implements DataDirectory {
    @Override
    public DataDescriptor inspect() {
      return onDisk;
    }

    @Override
    public boolean isUnused() {
      return unused;
    }

    @Override
    public Path moveAside(String reason) {
      onDisk = DataDescriptor.absent();
      return Path.of(reason);
    }

    @Override
    public Optional<String> freeUpSpace() {
      return Optional.empty();
    }

    @Override
    public boolean copyWouldEvict(long bytes) {
      return false;
    }
  }

  private final class Seen implements Gossip {
    @Override
    public void publish(NodeInfo self) {
      published.add(self);
    }

    @Override
    public void seeds(List<HostPort> addresses) {
      // The test sets which peers are reachable.
    }

    @Override
    public List<PeerSighting> sightings() {
      return List.copyOf(sightings);
    }

    @Override
    public State state() {
      return new State(true, securedGossip, "");
    }

    @Override
    public Gossip.Subscription onChange(Runnable listener) {
      return () -> {};
    }

    @Override
    public Optional<NodeInfo> published() {
      return Optional.empty();
    }

    @Override
    public List<HostPort> currentSeeds() {
      return List.of();
    }

    @Override
    public boolean isOnLoopback() {
      return false;
    }
  }

  private final class Memory implements StateStore {
    @Override
    public NodeState load() {
      return state;
    }

    @Override
    public void save(NodeState next) {
      state = next;
    }
  }
}
