package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.brain.Brain;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.step.RequestedRestart;
import sh.crit.e2d.core.internal.operation.restart.ConfigReconciler;
import sh.crit.e2d.core.internal.operation.restart.PodUpdates;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealingCause;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;

/** Builds the node's status summary from the engine's last observation. */
final class StatusReport {
  private final EngineParts parts;
  private final Engine engine;
  private final Supplier<List<Notice>> notices;
  private final BackupReport backups;
  private final Supplier<List<CertificateView>> certificates;
  private final ConfigReconciler reconciler;
  private final PodUpdates updates;
  private final BooleanSupplier standby;

  StatusReport(
      EngineParts parts,
      Engine engine,
      Supplier<List<Notice>> notices,
      BackupReport backups,
      Supplier<List<CertificateView>> certificates,
      ConfigReconciler reconciler,
      PodUpdates updates,
      BooleanSupplier standby) {
    this.standby = standby;
    this.updates = updates;
    this.reconciler = reconciler;
    this.parts = parts;
    this.engine = engine;
    this.notices = notices;
    this.backups = backups;
    this.certificates = certificates;
  }

  /**
   * @param cutOff whether the cluster was just seen to have a quorum, although its members do not
   *     answer this node
   */
  NodeStatusView of(
      EngineState snapshot, List<MemberView> members, boolean cutOff, boolean stopping) {
    List<Notice> alarms = new Alarms(parts, engine.config().clientUrl()).raised();
    return view(snapshot, members, cutOff, stopping, alarms);
  }

  /** Builds the status without contacting any etcd. */
  NodeStatusView local(EngineState snapshot, boolean stopping) {
    return view(snapshot, List.of(), false, stopping, List.of());
  }

  private NodeStatusView view(
      EngineState snapshot,
      List<MemberView> members,
      boolean cutOff,
      boolean stopping,
      List<Notice> alarms) {
    Decision decision = snapshot.decision();
    AdminStates adminStates = adminStates(snapshot);
    List<Notice> waits = waits(decision, adminStates);
    List<Notice> warnings = warnings(snapshot, adminStates, members, cutOff, alarms);
    return new NodeStatusView(
        snapshot.seen().self().name(),
        stopping ? NodeStatus.STOPPING : decision.status(),
        stopping ? "shutting down" : decision.reason(),
        clusterId(snapshot),
        engine.config().spec().requiredClusterSize(),
        members,
        leader(snapshot),
        etcdVersion(),
        parts.process().state().pid(),
        parts.process().state().adopted(),
        engine.config().peerUrl(),
        engine.config().clientUrl(),
        engine.config().gossip().toString(),
        parts.gossip().state().secured(),
        present(snapshot),
        adminStates.paused(),
        backups.newest(),
        certificates.get(),
        Notice.messages(waits),
        Notice.messages(warnings),
        Notice.messages(alarms),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        waits,
        warnings,
        NodeStatusView.BackupHealth.PENDING,
        Optional.empty(),
        List.of(),
        List.of());
  }

  private List<Notice> waits(Decision decision, AdminStates adminStates) {
    return Notice.concat(
        decision.waits(),
        RequestedRestart.waitsFor(adminStates.peers()),
        reconciler.waiting(),
        updates.waiting());
  }

  /** Builds the status before the engine's first decision. */
  NodeStatusView starting() {
    String problem = engine.startProblem();
    if (problem.isEmpty()) {
      return undecided(
          NodeStatus.STARTING,
          "reading the current state",
          WaitingState.MOMENT.of("the data directory to be read").as(Notice::new));
    }
    return engine.isAdoptionRefused()
        ? undecided(
            NodeStatus.REFUSED,
            "adopting this data would change the cluster",
            new Notice(WaitingState.ADOPTION.code(), problem))
        : undecided(NodeStatus.STARTING, problem, WaitingState.RETRY.of(problem).as(Notice::new));
  }

  private NodeStatusView undecided(NodeStatus state, String reason, Notice awaited) {
    List<Notice> warnings = warnings(List.of(), List.of());
    return new NodeStatusView(
        engine.config().name(),
        state,
        reason,
        "",
        engine.config().spec().requiredClusterSize(),
        List.of(),
        "",
        etcdVersion(),
        parts.process().state().pid(),
        parts.process().state().adopted(),
        engine.config().peerUrl(),
        engine.config().clientUrl(),
        engine.config().gossip().toString(),
        parts.gossip().state().secured(),
        List.of(),
        List.of(),
        backups.newest(),
        certificates.get(),
        List.of(awaited.message()),
        Notice.messages(warnings),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(awaited),
        warnings,
        NodeStatusView.BackupHealth.PENDING,
        Optional.empty(),
        List.of(),
        List.of());
  }

  private static String clusterId(EngineState snapshot) {
    return snapshot
        .seen()
        .cluster()
        .value()
        .map(ClusterReading::clusterId)
        .or(() ->
            snapshot
                .seen()
                .etcd()
                .data()
                .value()
                .filter(DataDescriptor::isIntact)
                .map(DataDescriptor::clusterId))
        .map(HexId::format)
        .orElse("");
  }

  private static String leader(EngineState snapshot) {
    return snapshot
        .seen()
        .cluster()
        .value()
        .flatMap(c -> c.member(c.leaderId()))
        .map(Member::name)
        .orElse("");
  }

  private String etcdVersion() {
    try {
      return parts.process().version();
    } catch (E2dException e) {
      return "";
    }
  }

  private List<String> present(EngineState snapshot) {
    long oldest = snapshot.atNanos() - engine.config().spec().presence().toNanos();
    List<String> names = new ArrayList<>();
    names.add(snapshot.seen().self().name());
    snapshot.seen().peers().sightings().stream()
        .filter(s -> s.lastSeenNanos() >= oldest)
        .map(s -> s.info().name())
        .sorted()
        .forEach(names::add);
    return names;
  }

  AdminStates adminStates(EngineState snapshot) {
    return new AdminStates(snapshot, engine.config().spec().presence().toNanos());
  }

  private List<Notice> warnings(
      EngineState snapshot,
      AdminStates adminStates,
      List<MemberView> members,
      boolean cutOff,
      List<Notice> alarms) {
    Instant now = parts.scheduler().wallClock();
    List<Notice> warnings =
        Notice.concat(
            WarningCode.NODE_INACTIVE.all(adminStates.notices()),
            WarningCode.ADDRESS_CHANGED.all(PeerAddressCheck.problem(snapshot.seen())),
            WarningCode.MEMBERS_MISSING.all(
                snapshot.seen().cluster().value().flatMap(this::reducedTolerance)),
            WarningCode.MEMBER_UNREACHABLE.all(
                MemberReport.unreachable(members, cutOff, standby.getAsBoolean())),
            WarningCode.NODE_SILENT.all(UnreachableNodes.warnings(snapshot, members)),
            WarningCode.ZONE_IMBALANCE.all(
                Brain.crowdedZone(engine.config().spec(), snapshot.seen(), snapshot.atNanos())),
            WarningCode.DATA_REPAIRED.all(healedData(engine.explanations(Integer.MAX_VALUE), now)),
            WarningCode.REFUSED.all(snapshot.decision().refused()));
    return warnings(warnings, alarms);
  }

  /**
   * Warns for a day after this member's data differed from the majority's. The warning lasts
   * because the data is repaired within seconds, but the cause of the corruption remains.
   */
  static Optional<String> healedData(List<ExplanationView> decisions, Instant now) {
    return HealingCause.DATA_DIFFERS
        .lastIn(decisions)
        .map(step -> Instant.parse(step.time()).truncatedTo(ChronoUnit.SECONDS))
        .filter(time -> now.isBefore(time.plus(Duration.ofDays(1))))
        .map(time ->
            "at "
                + time
                + " this member's data differed from the majority's, so its clients may have read"
                + " wrong values: see e2d explain -n 50, and check its disk and memory");
  }

  /** Warns when the cluster still serves but tolerates fewer failures than configured. */
  private Optional<String> reducedTolerance(ClusterReading cluster) {
    long voters = cluster.voters();
    int wanted = engine.config().spec().requiredClusterSize();
    return voters >= wanted
        ? Optional.empty()
        : Optional.of(
            "the cluster has "
                + voters
                + " of "
                + wanted
                + " voters; "
                + ClusterSpec.tolerance(voters, voters)
                + "; it waits for a node to join");
  }

  private List<Notice> warnings(List<Notice> refused, List<Notice> alarms) {
    List<Notice> warnings = new ArrayList<>(refused);
    Gossip.State gossip = parts.gossip().state();
    if (!gossip.secured() && !parts.gossip().isOnLoopback()) {
      warnings.add(
          WarningCode.INSECURE_PORT.of(
              "gossip is neither encrypted nor authenticated"
                  + (engine.config().peerUrl().startsWith("https:")
                      ? " until all members run e2d 2.0.0 or later; finish the upgrade"
                      : ": set tls.caCert with caKey or peerCert; if allowPlaintext is set,"
                          + " remove it when the cluster has changed to TLS")));
    }
    if (!gossip.problem().isEmpty()) {
      warnings.add(WarningCode.GOSSIP.of("gossip: " + gossip.problem()));
    }
    warnings.addAll(alarms);
    warnings.addAll(WarningCode.ETCD_SETTINGS.all(reconciler.notices()));
    warnings.addAll(notices.get());
    warnings.addAll(backups.notices());
    return warnings;
  }
}
