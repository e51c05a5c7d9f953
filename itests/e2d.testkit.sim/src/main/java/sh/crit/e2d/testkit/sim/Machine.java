package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;
import sh.crit.e2d.testkit.sim.etcd.SimEtcdClient;

/** One machine: a disk, an etcd, and an appliance that starts and ends. */
final class Machine {
  /** Short, so that it passes within a schedule of some minutes. */
  static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(30);

  /** A suspended node may finish long afterwards what it began before. */
  private static final long RESIZE_LINGERS = 90_000_000_000L;

  /** From a machine on which a node had started once without taking part in a cluster. */
  private static final NodeState COPIED = NodeState.NEW.withName("e2d-original", "original");

  private static final long DAY = 86_400_000_000_000L;

  private final Simulation sim;
  private final EtcdHost host;
  private String name;
  private final SimDisk.DiskContent diskContent;
  private final long clockOffset;
  private Appliance appliance;
  private String instance = "";
  private int size;
  private int previousSize;
  private long resizedAt;
  private boolean awaitsDisk;
  private boolean moved;
  private boolean copied;
  private long gossipNanos;
  private boolean measures = true;
  private boolean heals = true;
  private boolean named = true;
  private boolean keepsVolumes;
  private int boots;
  private int site;

  /** One process of the appliance. */
  private static final class Appliance {
    private boolean alive = true;
    private long frozenUntil;
    private SimScheduler scheduler;
    private Engine engine;
    private EngineParts parts;
    private OperationService operations;
    private SimGossip gossip;
    private SimProcess process;
  }

  Machine(Simulation sim, EtcdHost host, String name) {
    this.sim = sim;
    this.host = host;
    this.name = name;
    this.size = sim.plan().size();
    this.previousSize = size;
    NodeState first = sim.plan().cloned() ? COPIED : NodeState.NEW;
    this.diskContent = new SimDisk.DiskContent(sim.world().chance(0.5), first);
    // A monotonic clock may start at any value, also below zero.
    this.clockOffset = sim.world().between(-DAY, DAY);
  }

  int node() {
    return host.node();
  }

  EtcdHost host() {
    return host;
  }

  HostPort address() {
    return new HostPort(host.address(), 7980);
  }

  SimDisk.DiskContent diskContent() {
    return diskContent;
  }

  /** Changes this node's requiredClusterSize, at once if it runs. */
  void resize(int wanted) {
    if (wanted == size) {
      return;
    }
    sim.world().note("n%d wants %d members", node() + 1, wanted);
    previousSize = size;
    size = wanted;
    resizedAt = sim.world().now();
    if (appliance != null) {
      appliance.engine.reconfigure(config());
    }
  }

  /** Returns the smallest size on which a decision that is still being carried out may be based. */
  int smallestSize() {
    boolean lately = sim.world().now() - resizedAt < RESIZE_LINGERS;
    return lately ? Math.min(size, previousSize) : size;
  }

  /**
   * Gives the appliance an operation, if it runs. {@code then} receives the result of an accepted
   * one.
   */
  void operation(Operation operation, Consumer<OperationView> then) {
    if (appliance == null) {
      return;
    }
    Appliance life = appliance;
    life.scheduler.operation(
        () -> life.operations.operation(operation, line -> {}),
        result -> {
          World world = sim.world();
          if (result.ok()) {
            world.note("n%d ordered: %s", node() + 1, result.value());
            then.accept(result.value());
          } else {
            String why = result.failure().getMessage();
            world.note("n%d refuses to %s: %s", node() + 1, operation.kind(), why);
          }
        });
  }

  boolean applianceRuns() {
    return appliance != null;
  }

  boolean isAwake() {
    return appliance != null && appliance.frozenUntil <= sim.world().now();
  }

  Optional<SimGossip> gossip() {
    return Optional.ofNullable(appliance).map(a -> a.gossip);
  }

  Optional<EngineState> snapshot() {
    return Optional.ofNullable(appliance).flatMap(a -> a.engine.snapshot());
  }

  /** Whether it was about to bootstrap a cluster, or did so, and has no data of it. */
  boolean committedWithoutData() {
    return diskContent.committed() && host.disk().data().isEmpty();
  }

  boolean promisedWithoutData() {
    return diskContent.promised() && host.disk().data().isEmpty();
  }

  void startAppliance() {
    if (appliance != null || !sim.machines().contains(this)) {
      return;
    }
    awaitsDisk = !diskContent.isMounted();
    if (awaitsDisk) {
      return;
    }
    new SimEtcdFirst(sim, host, diskContent).start(diskContent.permit());
    startEngine(Optional.empty());
  }

  /** Replaces the engine as a bundle swap does. The new one knows only the age of etcd. */
  void restartEngine() {
    if (isAwake() && diskContent.isMounted()) {
      EtcdProcessState etcd = appliance.parts.process().state();
      crashAppliance();
      startEngine(
          Optional.of(etcd).filter(EtcdProcessState::running).map(EtcdProcessState::sinceNanos));
    }
  }

  private void startEngine(Optional<Long> etcdSince) {
    World world = sim.world();
    world.note("n%d appliance starts", node() + 1);
    Appliance life = new Appliance();
    SimScheduler scheduler = scheduler(life);
    scheduler.limitBlocking(sim.longestBlock());
    life.scheduler = scheduler;
    life.gossip =
        new SimGossip(
            world,
            sim.network(),
            scheduler,
            node(),
            sim::gossipAt,
            () -> life.alive,
            () -> life.frozenUntil);
    life.gossip.joinLate(gossipNanos);
    SimDisk disk = new SimDisk(diskContent, host, sim.invariants(), scheduler);
    life.process =
        new SimProcess(sim, host, diskContent, scheduler, etcdSince.orElse(scheduler.nanos()));
    EngineParts parts = parts(life, disk);
    instance = HexId.format(world.between(1L << 60, 1L << 62));
    life.engine = new Engine(config(), parts, sim.decisionMakerFor(node()));
    life.parts = parts;
    life.operations = new OperationService(parts, life.engine, scheduler);
    appliance = life;
    life.engine.start();
  }

  /** Takes the data disk away. Nothing may run on it. */
  void unmount() {
    sim.world().note("n%d disk is not mounted", node() + 1);
    if (diskContent.isMounted() && sim.variant().has(Variant.Flaw.IGNORES_MOUNTS)) {
      host.disk().hide();
      diskContent.wipe();
    }
    diskContent.mount(sim.variant().has(Variant.Flaw.IGNORES_MOUNTS));
  }

  void mount() {
    if (!diskContent.isMounted()) {
      sim.world().note("n%d disk is mounted", node() + 1);
      diskContent.mount(true);
      if (awaitsDisk) {
        startAppliance();
      }
    }
  }

  private EngineParts parts(Appliance life, SimDisk disk) {
    SimScheduler scheduler = life.scheduler;
    EtcdCluster client = client(scheduler);
    SimProcess process = life.process;
    SimMeasurements measurements = new SimMeasurements(sim, this, process, scheduler);
    if (sim.schedule().hasImpairment()) {
      measurements.start();
    }
    return new EngineParts(
        scheduler,
        process,
        sim.variant().disks().apply(host, disk),
        client,
        new SimLock(sim.locks(), client, sim.world()),
        life.gossip,
        sim.discovery(node()),
        disk,
        new SimRestorer(sim.store(), new Others(), diskContent, host, scheduler),
        new SimPreChangeBackup(sim, host, client, scheduler),
        new SimQuestions(),
        measurements,
        new SimOwnership(sim, this, scheduler).parts());
  }

  private SimScheduler scheduler(Appliance life) {
    return new SimScheduler(
        sim.world(),
        sim.network(),
        clockOffset,
        () -> life.alive,
        () -> life.frozenUntil,
        () -> sim.variant().wall().applyAsLong(sim.world().now()) + diskContent.wallOffset());
  }

  private EngineConfig config() {
    return new EngineConfig(
        name,
        instance,
        sim.variant().has(Variant.Flaw.SHARES_NAMES) ? COPIED.machine() : "m" + node(),
        host.peerUrl(),
        host.clientUrl(),
        address(),
        ClusterSpec.of(size, "sim", Duration.ofMinutes(5), sim.healthTimeout())
            .withMachine("", keepsVolumes)
            .withDataOfAnotherMachine(copied)
            .withHealing(heals),
        backupUrl(),
        "",
        Duration.ofMinutes(1),
        false,
        Optional.empty());
  }

  private String backupUrl() {
    if (!sim.plan().backed()) {
      return "";
    }
    return sim.store().isDirectory() ? "file:///sim" : "sim://all";
  }

  private EtcdCluster client(SimScheduler scheduler) {
    return new SlowClient(new SimEtcdClient(sim.etcds(), node()), scheduler);
  }

  /** What this machine can learn from others. */
  private final class Others implements SimRestorer.Elsewhere {
    @Override
    public boolean reads(String backup) {
      return sim.machines().stream()
          .filter(this::answers)
          .anyMatch(m -> sim.store().reads(m.node(), backup));
    }

    @Override
    public boolean isUnresponsive() {
      return !sim.machines().stream().allMatch(this::answers);
    }

    private boolean answers(Machine other) {
      return other.applianceRuns()
          && sim.network().connected(SimNetwork.Channel.GOSSIP, node(), other.node());
    }

    @Override
    public void restores(Ballot ballot) {
      List<EtcdHost> hosts = sim.machines().stream().map(Machine::host).toList();
      new BackupGuard(sim.invariants(), sim.store(), hosts).restoring(node(), ballot);
    }
  }

  String configuredName() {
    return name;
  }

  /** Sets {@code cluster.keepVolumes} for the next start of e2d. */
  void setKeepVolumes() {
    sim.world().note("n%d has cluster.keepVolumes", node() + 1);
    keepsVolumes = true;
  }

  /** The kernel's boot ID. */
  String boot() {
    return node() + "/" + boots;
  }

  /** Sends the appliance a SIGTERM. {@code then} runs when it has stopped, unless it crashes. */
  void shutDown(Runnable then) {
    if (appliance == null) {
      then.run();
      return;
    }
    sim.world().note("n%d SIGTERM", node() + 1);
    Appliance life = appliance;
    new SimShutdown(host, life.engine, life.parts)
        .begin(!sim.variant().has(Variant.Flaw.IGNORES_SIGTERM), then);
  }

  /** Discovery names only the machines of one site. */
  int site() {
    return site;
  }

  void site(int number) {
    site = number;
  }

  boolean isNamed() {
    return named;
  }

  /** Lets discovery name this machine, or no longer. */
  void name(boolean inDiscovery) {
    named = inDiscovery;
  }

  /** Ends the appliance without warning; etcd continues. */
  void crashAppliance() {
    awaitsDisk = false;
    if (appliance != null) {
      sim.world().note("n%d appliance crashes", node() + 1);
      appliance.alive = false;
      appliance = null;
      host.forgetListeners();
    }
  }

  /**
   * Suspends the appliance's process for this time; etcd continues. An earlier end would let what
   * happens later overtake what happened before.
   */
  void freeze(long nanos) {
    if (appliance != null) {
      sim.world().note("n%d appliance sleeps for %.1f s", node() + 1, nanos / 1e9);
      appliance.frozenUntil = Math.max(appliance.frozenUntil, sim.world().now() + nanos);
    }
  }

  /** Whether its etcd serves, and was started at least that long ago. */
  boolean hasWorkedFor(long nanos) {
    return host.server().filter(server -> server.serves() && server.age() > nanos).isPresent();
  }

  boolean leads() {
    return host.server().filter(EtcdServer::leads).isPresent();
  }

  boolean hasSlowDisk() {
    return diskContent.isSlow()
        || host.suffers(Affliction.SLOW_DISK)
        || (host.suffers(Affliction.SLOW_WHILE_LEADING) && leads());
  }

  boolean measures() {
    return measures;
  }

  /** Gives the node its measurements, or takes them away. */
  void measure(boolean on) {
    if (measures != on) {
      sim.world().note("n%d has %s", node() + 1, on ? "vitals" : "no vitals");
    }
    measures = on;
  }

  /** Switches between automatic and manual healing. */
  void heal(boolean automatically) {
    if (heals == automatically) {
      return;
    }
    sim.world().note("n%d healing is %s", node() + 1, automatically ? "automatic" : "manual");
    heals = automatically;
    if (appliance != null) {
      appliance.engine.reconfigure(config());
    }
  }

  /** Damages values in the database; members with the same version have the same damage. */
  void alterValues(long version) {
    sim.world().note("n%d values become version %d", node() + 1, version);
    host.disk().data().ifPresent(data -> data.version(version));
  }

  void cutPeerLink(Machine other) {
    if (other != this) {
      sim.world().note("n%d loses its peer link to n%d", node() + 1, other.node() + 1);
      sim.network().block(SimNetwork.Channel.PEER, node(), other.node());
      sim.network().block(SimNetwork.Channel.PEER, other.node(), node());
    }
  }

  void killEtcd() {
    host.kill(EtcdExit.Reason.KILLED);
  }

  void powerOff() {
    sim.world().note("n%d power off", node() + 1);
    boots++;
    crashAppliance();
    killEtcd();
  }

  boolean hasMoved() {
    return moved;
  }

  /** Gives the machine another address while it is off. */
  void moveTo(String address) {
    moved = true;
    sim.world().note("n%d moves from %s to %s", node() + 1, host.address(), address);
    host.moveTo(address);
  }

  /** Replaces the content of this machine's disk by that of another one. */
  void copy(Machine other) {
    // The new machine's name is in no hosts file yet, and its name server may be slow.
    gossipNanos = sim.world().between(0, 12_000_000_000L);
    sim.world().note("n%d becomes a copy of n%d", node() + 1, other.node() + 1);
    copied = true;
    diskContent.copy(other.diskContent);
    host.disk().copy(other.host.disk());
  }

  /** Copies the disk and the configured name of another machine. */
  void cloneOf(Machine other) {
    copy(other);
    name = other.name;
  }

  /** Damages etcd's data beyond repair. */
  void corrupt() {
    sim.world().note("n%d data corrupted", node() + 1);
    host.disk().data().ifPresent(d -> sim.invariants().lost(d));
    host.disk().corrupt();
  }

  /** Loses etcd's data, and optionally the appliance's state too. */
  void wipe(boolean stateToo) {
    sim.world().note("n%d disk wiped%s", node() + 1, stateToo ? ", state too" : "");
    host.disk().data().ifPresent(d -> sim.invariants().lost(d));
    host.disk().lose();
    if (stateToo) {
      diskContent.wipe();
    }
  }
}
