package sh.crit.e2d.core.internal.companion;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.operation.Confirmations;
import sh.crit.e2d.core.internal.operation.restore.UndeleteTarget;
import sh.crit.e2d.core.internal.service.BackupReport;
import sh.crit.e2d.core.internal.service.HealthReport;
import sh.crit.e2d.core.internal.service.MemberReport;
import sh.crit.e2d.core.internal.service.Stragglers;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.DiscoveryView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PlanView;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * The node service of a companion: an e2d node that monitors an externally managed etcd cluster,
 * and changes it only for {@code undelete} and for defragmentation. Thread-safe.
 *
 * <p>A companion sees only what etcd reports to its clients: alarms, the quota, and members that
 * are unreachable, far behind or without a leader.
 */
public final class CompanionService implements NodeService {

  private final Setup setup;
  private final ClusterTracker tracker;
  private final Stragglers stragglers = new Stragglers("");
  private final MemberReport memberReport;
  private final BackupReport backups;
  private final Confirmations confirmations;
  private volatile Round round = new Round(ClusterView.NONE, List.of(), List.of(), List.of());

  /**
   * The settings and dependencies of a companion.
   *
   * @param cert the file with the companion's client certificate
   * @param stop stops this e2d node
   */
  public record Setup(
      String name,
      List<String> endpoints,
      NodeFiles files,
      Optional<Path> cert,
      EtcdCluster client,
      CompanionDefrag defrag,
      Supplier<Optional<Snapshots>> snapshots,
      Supplier<Optional<Undeletions>> undeletions,
      Supplier<List<WarningSource>> warnings,
      Runnable stop,
      InstantSource clock,
      LongSupplier nanos) {}

  private record Round(
      ClusterView view,
      List<MemberView> members,
      List<HealthProblem> healthProblems,
      List<CertificateView> certificates) {}

  public CompanionService(Setup setup) {
    this.setup = setup;
    tracker =
        new ClusterTracker(
            setup.client(), setup.endpoints(), setup.files().companionMembers(), setup.clock());
    memberReport = new MemberReport(setup.client(), stragglers, setup.nanos());
    backups = new BackupReport(() -> true, setup.snapshots(), setup.nanos(), setup.clock());
    confirmations = new Confirmations(setup.clock());
  }

  /** Polls the cluster, which takes some seconds if a member is unreachable. */
  public synchronized void poll() {
    long asked = setup.nanos().getAsLong();
    ClusterView view = tracker.poll();
    view.current().ifPresent(all -> backups.saw(all, List.of(), asked));
    List<MemberView> members =
        view.current()
            .map(all -> memberReport.of(all, any -> Optional.empty()))
            .map(all -> HiddenMembers.mark(all, view.answers()))
            .orElse(List.of());
    // Report only members that were also leaderless in the previous round, because every election
    // briefly leaves members without a leader.
    List<HealthProblem> lasting =
        view.leaderless().stream().filter(round.view().leaderless()::contains).toList();
    List<HealthProblem> healthProblems = members.isEmpty() ? List.of() : stragglers.addTo(lasting);
    Instant now = setup.clock().instant();
    round =
        new Round(
            view,
            MemberReport.withHealthProblems(members, healthProblems),
            healthProblems,
            setup.cert().map(file -> CompanionCertificate.read(file, now)).stream().toList());
  }

  /**
   * Removes a leftover defragmentation lock, and defragments if the maintenance window is open. May
   * block for minutes.
   */
  public void maintain() {
    ClusterView view = round.view();
    if (!view.alarms().isEmpty()) {
      view.current().ifPresent(setup.defrag()::removeLeftoverLock);
    }
    view.current().ifPresent(setup.defrag()::maintain);
  }

  /** Returns the status as of the last poll, without contacting etcd. */
  @Override
  public NodeStatusView nodeStatus() {
    Round last = round;
    ClusterView view = last.view();
    List<Notice> warnings = warnings(last);
    return backups.addTo(
        new NodeStatusView(
            setup.name(),
            view.state(),
            view.reason(),
            clusterId(view),
            view.last().map(all -> (int) all.voters()).orElse(0),
            last.members(),
            view.leader(),
            view.own().map(MemberStatus::version).orElse(""),
            0,
            false,
            view.peerUrl(),
            view.source(),
            "",
            false,
            List.of(setup.name()),
            List.of(),
            backups.newest(),
            last.certificates(),
            List.of(),
            Notice.messages(warnings),
            Notice.messages(view.alarms()),
            Optional.empty(),
            last.healthProblems(),
            restores(),
            Optional.of(
                setup.snapshots().get().map(Snapshots::recorder).orElse(CompanionView.NO_RECORDER)),
            view.waits(),
            warnings,
            NodeStatusView.BackupHealth.PENDING,
            Optional.empty(),
            List.of(),
            List.of()));
  }

  /**
   * Returns the cluster ID. If it is unknown, returns the cluster ID of the newest backup, so that
   * the status of the backups still shows what to restore after the cluster is lost.
   */
  private String clusterId(ClusterView view) {
    return view.clusterId()
        .map(HexId::format)
        .or(() ->
            setup.snapshots().get().map(all -> all.state().newest()).map(BackupView::clusterId))
        .orElse("");
  }

  private List<Notice> warnings(Round last) {
    return Notice.concat(
        last.view().warnings(),
        WarningCode.MEMBER_UNREACHABLE.all(MemberReport.unreachable(last.members(), false, false)),
        last.view().alarms(),
        WarningCode.DATABASE_SPACE.all(
            space().filter(SpaceView::nearlyFull).map(CompanionService::nearlyFull)),
        WarningCode.CERTIFICATE.all(
            last.certificates().stream()
                .filter(each -> !each.problem().isEmpty())
                .map(each -> "companion.cert: " + each.file() + " " + each.problem())
                .toList()),
        WarningCode.DEFRAG_BLOCKED.all(setup.defrag().warning()),
        WarningCode.TASK_FAILED.all(Loop.problems()),
        setup.warnings().get().stream().flatMap(source -> source.notices().stream()).toList());
  }

  private static String nearlyFull(SpaceView space) {
    return "etcd's database uses %s of its quota of %s; e2d usage shows what fills it"
        .formatted(HumanText.size(space.inUse()), HumanText.size(space.quota()));
  }

  @Override
  public List<MemberView> members() throws E2dException {
    return withQuorum().members();
  }

  private synchronized Round withQuorum() throws E2dException {
    poll();
    if (round.view().current().isEmpty()) {
      throw new E2dException(ErrorCode.NO_QUORUM, "members", "", round.view().reason());
    }
    return round;
  }

  @Override
  public HealthChecksView healthChecks() {
    NodeStatusView status = nodeStatus();
    boolean quorum = status.state() == NodeStatus.RUNNING;
    List<HealthChecksView.Check> checks = new ArrayList<>();
    checks.add(
        new HealthChecksView.Check(
            "quorum",
            quorum,
            quorum ? "linearizable read at " + status.clientUrl() : status.reason()));
    HealthReport.settings(status).ifPresent(checks::add);
    checks.add(HealthReport.disk(status));
    checks.add(HealthReport.alarms(status.alarms()));
    checks.add(HealthReport.loops());
    checks.add(HealthReport.healthProblems(status));
    HealthReport.certificates(status.certificates()).ifPresent(checks::add);
    checks.addAll(backups.health(status));
    return new HealthChecksView(
        checks.stream().allMatch(HealthChecksView.Check::passed),
        checks,
        "",
        Triage.judge(status).assessment(),
        List.of());
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return round.healthProblems();
  }

  @Override
  public List<RestoreView> restores() {
    return setup.snapshots().get().map(Snapshots::unpacking).orElse(List.of());
  }

  @Override
  public Optional<SpaceView> space() {
    return round
        .view()
        .own()
        .map(own -> new SpaceView(own.dbSize(), own.dbInUse(), own.dbQuota(), ""));
  }

  @Override
  public OperationView operation(Operation operation, Consumer<String> progress)
      throws E2dException {
    if (operation.kind() == Operation.Kind.DEFRAG) {
      ClusterReading all = withQuorum().view().current().orElseThrow();
      PreparedOperation plan = setup.defrag().prepare(all, operation.withoutBackup(), progress);
      return confirmations.decide(operation, plan, plan.action());
    }
    if (operation.kind() != Operation.Kind.UNDELETE) {
      throw new E2dException(ErrorCode.PRECONDITION_FAILED, "order", "", CompanionView.REFUSAL);
    }
    ClusterReading cluster = withQuorum().view().current().orElseThrow();
    UndeleteTarget targets = new UndeleteTarget(setup.client(), setup.undeletions());
    // Use only the member that this companion reads from. The undelete plan is based on that
    // member's revision history, and no other member is known to have the same history.
    Undeletions.Target target = targets.of(cluster, List.of(cluster.endpoint()));
    PreparedOperation plan =
        targets
            .planner()
            .prepare(
                (Operation.Undelete) operation.intent(),
                !operation.confirmation().isEmpty(),
                target,
                progress);
    return confirmations.decide(operation, plan, plan.action());
  }

  @Override
  public List<PastOperationView> pastOperations() {
    return confirmations.past();
  }

  /** Stops only this node, not etcd. */
  @Override
  public void shutdown() {
    setup.snapshots().get().ifPresent(Snapshots::storeChanges);
    setup.stop().run();
  }

  @Override
  public NodeStatusView localStatus() {
    return nodeStatus();
  }

  @Override
  public DiscoveryView discover() {
    return new DiscoveryView("", List.of(), List.of(), List.of(), CompanionView.REFUSAL, 0);
  }

  @Override
  public PlanView plan() {
    return new PlanView(0, "", CompanionView.REFUSAL, List.of(), List.of(), List.of());
  }

  @Override
  public List<ExplanationView> explain(int limit) {
    return List.of();
  }

  @Override
  public Measurements measurements() {
    return Measurements.NONE;
  }

  @Override
  public List<String> newerBackups(String backup) throws E2dException {
    return List.of();
  }
}
