package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.observe.Endpoints;
import sh.crit.e2d.core.internal.engine.step.RequestedRestart;
import sh.crit.e2d.core.internal.operation.OperationService;
import sh.crit.e2d.core.internal.operation.OperationWait;
import sh.crit.e2d.core.internal.operation.maintenance.SpaceMaintenance;
import sh.crit.e2d.core.internal.operation.restart.ConfigReconciler;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.node.ClusterManager;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.StandbyView;

/** Implements e2d's commands and monitoring on top of the engine that manages this node. */
public final class ClusterManagerService implements ClusterManager {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterManagerService.class);
  private static final Duration READ_DEADLINE = Duration.ofSeconds(5);
  private static final Duration RECHECK_DEADLINE = Duration.ofSeconds(1);

  /**
   * For this long after the local etcd has stopped or started, the other members may be restarting
   * too.
   */
  private static final Duration RESTARTING = Duration.ofSeconds(15);

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LAST_STOP_TIMEOUT = Duration.ofSeconds(10);

  private final EngineParts parts;
  private final Engine engine;
  private final StatusReport status;
  private final HealthReport health;
  private final BackupReport backups;
  private final SharedFacts shared = new SharedFacts();
  private final OperationService operations;
  private final OperationCompletion completion;
  private final ConfigReconciler reconciler;
  private final SpaceMaintenance space;
  private final MemberReport members;
  private final Stragglers stragglers = new Stragglers();
  private final NodeShutdown shutdown = new NodeShutdown();
  private final Supplier<DiscoveryView> discovery;
  private final Supplier<Optional<Snapshots>> snapshots;
  private final Supplier<Optional<StandbyView>> standby;
  private final Runnable end;
  private volatile boolean stopping;

  /**
   * Wraps an engine.
   *
   * @param warnings the problems that other OSGi bundles report to the operator
   * @param discovery queries the configured discovery provider
   * @param lostFiles the files that were deleted while the node runs, one line each
   * @param snapshots the backup service, if available
   * @param certificates the last state of the certificates that the node depends on
   * @param end stops e2d after its etcd has stopped
   */
  public ClusterManagerService(
      EngineParts parts,
      Engine engine,
      OperationService operations,
      Supplier<List<Notice>> warnings,
      Supplier<List<String>> lostFiles,
      Supplier<DiscoveryView> discovery,
      Supplier<Optional<Snapshots>> snapshots,
      Supplier<List<CertificateView>> certificates,
      Supplier<Optional<StandbyView>> standby,
      Runnable end) {
    this.backups =
        new BackupReport(
            () -> !engine.config().backupUrl().isEmpty(),
            snapshots,
            parts.scheduler()::nanos,
            parts.scheduler()::wallClock);
    this.parts = parts;
    this.engine = engine;
    this.operations = operations;
    this.completion =
        new OperationCompletion(
            () -> engine.snapshot().filter(any -> !engine.isClosed()),
            parts.restorer()::underWay,
            OperationWait.REAL);
    this.reconciler = new ConfigReconciler(parts, engine, operations);
    this.space = operations.space();
    this.status =
        new StatusReport(
            parts,
            engine,
            () -> withOwn(warnings.get()),
            backups,
            certificates,
            reconciler,
            operations.updates(),
            () ->
                standby.get().filter(part -> part.role() == StandbyView.Role.STANDBY).isPresent());
    this.health = new HealthReport(parts, () -> engine.config().clientUrl(), lostFiles, backups);
    this.discovery = discovery;
    this.standby = standby;
    this.end = end;
    this.snapshots = snapshots;
    this.members = new MemberReport(parts.cluster(), stragglers, parts.scheduler()::nanos);
  }

  private List<Notice> withOwn(List<Notice> warnings) {
    return Notice.concat(
        space.notices(),
        WarningCode.ALARM_CORRUPT.all(operations.corruption().warning()),
        warnings);
  }

  @Override
  public NodeStatusView nodeStatus() {
    return completed(engine.snapshot().map(this::status).orElseGet(status::starting));
  }

  private NodeStatusView completed(NodeStatusView own) {
    return backups.addTo(own.withRestores(restores()).with(standby.get()));
  }

  /** Answers another node's question for {@link SharedFacts}. */
  public String ownFacts() {
    return backups.ownFacts(localStatus()).json();
  }

  /**
   * Notes the cluster's revision, and asks the other nodes for their facts. On plain gossip, only
   * the members are asked, so that no stranger's name gets into an alert.
   */
  public void gatherFacts() {
    engine
        .snapshot()
        .ifPresent(snapshot -> {
          Fact<ClusterReading> cluster = snapshot.seen().cluster();
          cluster.value().ifPresent(c -> backups.saw(c, List.of(), cluster.atNanos()));
          List<String> names =
              cluster.value().stream()
                  .flatMap(c -> c.members().stream())
                  .map(Member::name)
                  .toList();
          shared.ask(
              parts.questions(),
              status.adminStates(snapshot).peers().stream()
                  .filter(peer -> parts.gossip().state().secured() || names.contains(peer.name()))
                  .toList(),
              parts.scheduler()::nanos);
          backups.heard(shared.byNode(), localStatus().leader());
        });
  }

  /**
   * Builds the status. This node counts as cut off if the cluster has a quorum, but a majority of
   * the members does not answer this node. That is confirmed with a fresh quorum read, because the
   * engine may have last read the cluster before the members restarted.
   */
  private NodeStatusView status(EngineState snapshot) {
    long asked = parts.scheduler().nanos();
    List<MemberView> listed = listed(snapshot);
    snapshot.seen().cluster().value().ifPresent(c -> backups.saw(c, listed, asked));
    EtcdProcessState etcd = parts.process().state();
    boolean restarts =
        (etcd.lastExit().isPresent() || etcd.running())
            && parts.scheduler().nanos() - etcd.sinceNanos() < RESTARTING.toNanos();
    if (restarts
        || RequestedRestart.isRunning(snapshot)
        || !MemberReport.isMajorityUnreachable(listed)) {
      return diagnosed(snapshot, listed, false);
    }
    return Inquiry.start(
            RECHECK_DEADLINE, time -> parts.cluster().read(Endpoints.of(snapshot.seen()), time))
        .join()
        .map(now -> members.of(now, status.adminStates(snapshot)::of))
        .map(again -> diagnosed(snapshot, again, MemberReport.isMajorityUnreachable(again)))
        .orElseGet(() -> diagnosed(snapshot, listed, false));
  }

  private NodeStatusView diagnosed(EngineState snapshot, List<MemberView> listed, boolean cutOff) {
    List<HealthProblem> healthProblems = healthProblems();
    return status
        .of(snapshot, described(snapshot, listed, healthProblems), cutOff, stopping)
        .withHealthProblems(healthProblems);
  }

  @Override
  public NodeStatusView localStatus() {
    return completed(
        engine
            .snapshot()
            .map(snapshot -> status.local(snapshot, stopping))
            .orElseGet(status::starting)
            .withHealthProblems(healthProblems()));
  }

  @Override
  public List<RestoreView> restores() {
    return Stream.concat(
            parts.restorer().underWay().stream(),
            snapshots.get().stream().flatMap(service -> service.unpacking().stream()))
        .toList();
  }

  /**
   * Returns the health problems. The monitor calls this every few seconds, and each call records
   * the cluster's revision. Lagging members are detected by comparison with an earlier revision, so
   * they show up even in an operator's first request.
   */
  @Override
  public List<HealthProblem> healthProblems() {
    List<HealthProblem> judged =
        engine.healthProblems().stream().filter(each -> !isHearsay(each)).toList();
    Optional<ClusterReading> reading = engine.snapshot().flatMap(s -> s.seen().cluster().value());
    if (reading.isEmpty()) {
      return judged;
    }
    stragglers.note(reading.get().clusterId(), reading.get().revision(), parts.scheduler().nanos());
    return stragglers.addTo(judged);
  }

  /**
   * Whether the problem is an unconfirmed report that this node's data differs from that of other
   * members. Such a report makes the node unready, and on unsecured gossip anybody can send one, so
   * the node must have seen a difference itself.
   */
  private boolean isHearsay(HealthProblem healthProblem) {
    return healthProblem.cause() == HealthProblem.Cause.DATA_DIFFERS
        && !parts.gossip().state().secured()
        && engine
            .snapshot()
            .filter(s -> s.seen().self().name().equals(healthProblem.member()))
            .isPresent()
        && measurements().comparison().versions().size() < 2;
  }

  @Override
  public Measurements measurements() {
    return parts.measurements().get();
  }

  private List<MemberView> listed(EngineState snapshot) {
    return snapshot
        .seen()
        .cluster()
        .value()
        .map(c -> members.of(c, status.adminStates(snapshot)::of))
        .orElse(List.of());
  }

  private HealthReport.PeerRelations standing(EngineState snapshot) {
    return new HealthReport.PeerRelations(
        status.adminStates(snapshot).notices(), PeerAddressCheck.problem(snapshot.seen()));
  }

  @Override
  public DiscoveryView discover() {
    return discovery.get();
  }

  /** Reads the membership from etcd, because the engine's copy may be seconds old. */
  @Override
  public List<MemberView> members() throws E2dException {
    Optional<EngineState> snapshot = engine.snapshot();
    List<String> endpoints = snapshot.map(s -> Endpoints.of(s.seen())).orElse(List.of());
    if (endpoints.isEmpty()) {
      throw new E2dException(
          ErrorCode.NO_QUORUM, "members", "", "no etcd member of this cluster is known yet");
    }
    AdminStates adminStates = status.adminStates(snapshot.orElseThrow());
    List<MemberView> listed =
        members.of(parts.cluster().read(endpoints, READ_DEADLINE), adminStates::of);
    return described(snapshot.orElseThrow(), listed, healthProblems());
  }

  private List<MemberView> described(
      EngineState snapshot, List<MemberView> listed, List<HealthProblem> healthProblems) {
    return MemberReport.withZones(
        MemberReport.withHealthProblems(listed, healthProblems),
        Brain.zones(engine.config().spec(), snapshot.seen(), snapshot.atNanos()));
  }

  @Override
  public PlanView plan() {
    Optional<EngineState> snapshot = engine.snapshot();
    Optional<Decision> decision = engine.plan();
    if (snapshot.isEmpty() || decision.isEmpty()) {
      return new PlanView(
          Situation.NONE.number(),
          "",
          "the node has just started",
          List.of("the first observation"),
          List.of(),
          List.of());
    }
    Decision next = decision.get();
    return new PlanView(
        next.situation().number(),
        next.step().map(Step::describe).orElse(""),
        next.reason(),
        Stream.of(
                next.waitingFor(),
                Notice.messages(reconciler.waiting()),
                Notice.messages(operations.updates().waiting()),
                space.plan())
            .flatMap(List::stream)
            .toList(),
        next.refused(),
        engine.facts(snapshot.get()));
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return engine.explanations(limit);
  }

  @Override
  public HealthChecksView healthChecks() {
    return health.of(nodeStatus(), engine.snapshot().map(this::standing));
  }

  @Override
  public OperationView operation(Operation operation, Consumer<String> progress)
      throws E2dException {
    return completion.await(operation, operations.operation(operation, progress), progress);
  }

  /**
   * Restarts etcd if the configuration requires it and no other node is restarting. Blocks during
   * the restart. Called by one thread at a time.
   */
  public void followConfiguration() {
    reconciler.reconcile();
  }

  /**
   * Frees space in etcd's database if necessary. Blocks during a defragmentation. Called by one
   * thread at a time.
   */
  public void lookAfterSpace() {
    space.maintain();
  }

  @Override
  public Optional<SpaceView> space() {
    return space.view();
  }

  @Override
  public List<PastOperationView> pastOperations() {
    return operations.past();
  }

  @Override
  public List<String> newerBackups(String backup) throws E2dException {
    return operations.newerBackups(backup);
  }

  /** Shuts the node down. First waits for the engine's current step, which may be starting etcd. */
  @Override
  public void shutdown() throws E2dException {
    boolean machineGoes = NodeShutdown.depart(engine);

    // Take the incremental backup first, because a node takes none once it reports that it is
    // stopping.
    snapshots.get().ifPresent(Snapshots::storeChanges);
    stopping = true;
    operations.close();
    try {
      engine.quiesce().get(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("a step is still in progress; stopping etcd nevertheless", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    operations.beforeStop();
    parts.process().stop(machineGoes ? LAST_STOP_TIMEOUT : STOP_TIMEOUT);
    if (machineGoes || mayHaveUnsavedWrites()) {
      engine.snapshot().ifPresent(last -> shutdown.storeLastWrites(parts, last));
    }
    end.run();
  }

  /**
   * Whether the member may have writes that are not backed up. If this process has never run etcd,
   * the node has accepted no writes, and its data may be outdated.
   */
  private boolean mayHaveUnsavedWrites() {
    return parts.process().state().lastExit().isPresent()
        && snapshots.get().filter(Snapshots::isScheduled).isPresent();
  }
}
