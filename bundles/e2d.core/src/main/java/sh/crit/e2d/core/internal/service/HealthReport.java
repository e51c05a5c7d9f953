package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.RestoreView;

/** Runs the node's health checks on demand, instead of reporting the last observation. */
public final class HealthReport {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The health problems that disable a member, rather than only slow it down. */
  private static final Set<HealthProblem.Cause> DISABLING =
      Set.of(
          HealthProblem.Cause.DATA_DIFFERS,
          HealthProblem.Cause.CRASH_LOOP,
          HealthProblem.Cause.DISK_FAILS,
          HealthProblem.Cause.DISK_STALLED,
          HealthProblem.Cause.HUNG);

  private final EngineParts parts;
  private final Supplier<String> clientUrl;
  private final Supplier<List<String>> lostFiles;
  private final BackupReport backups;

  HealthReport(
      EngineParts parts,
      Supplier<String> clientUrl,
      Supplier<List<String>> lostFiles,
      BackupReport backups) {
    this.parts = parts;
    this.clientUrl = clientUrl;
    this.lostFiles = lostFiles;
    this.backups = backups;
  }

  /**
   * This node's relation to the other nodes.
   *
   * @param notices which nodes are paused or leaving, one line each
   * @param address why the other members cannot reach this member at its address in etcd's member
   *     list; empty if they can
   */
  record PeerRelations(List<String> notices, Optional<String> address) {}

  HealthChecksView of(NodeStatusView status, Optional<PeerRelations> standing) {
    List<HealthChecksView.Check> checks = new ArrayList<>();
    checks.add(process());
    checks.add(flags());
    HealthChecksView.Check quorum = quorum();
    checks.add(quorum);
    checks.add(member(status));
    checks.add(gossip(status));
    standing.ifPresent(s -> checks.addAll(of(s, status.members().isEmpty())));
    checks.add(files());
    settings(status).ifPresent(checks::add);
    checks.add(disk(status));
    checks.add(alarms(status.alarms()));
    checks.add(loops());
    checks.add(healthProblems(status));
    certificates(status.certificates().stream().filter(each -> !each.isForClient()).toList())
        .ifPresent(checks::add);
    checks.addAll(backups.health(status));
    String impairment =
        status
            .ownHealthProblem()
            .filter(own -> own.cause().impairs())
            .map(HealthProblem::summary)
            .orElse("");
    return new HealthChecksView(
        checks.stream().allMatch(HealthChecksView.Check::passed),
        checks,
        impairment,
        Triage.judge(status, !quorum.passed()).assessment(),
        pending(status));
  }

  /**
   * A spare waits for as long as it is not needed, and a restore into a directory changes nothing.
   */
  private static List<String> pending(NodeStatusView status) {
    return Stream.concat(
            status.restores().stream()
                .filter(restore -> restore.to().isEmpty())
                .map(RestoreView::summary),
            status.codedWaits().stream()
                .filter(wait -> !wait.code().equals(WaitingState.SPARE.code()))
                .map(Notice::line))
        .toList();
  }

  /**
   * Lists all health problems of the cluster. The check fails only if this node's own member is
   * disabled, because process supervisors restart a node that fails a check.
   */
  public static HealthChecksView.Check healthProblems(NodeStatusView status) {
    List<String> all = status.ailments().stream().map(HealthProblem::summary).toList();
    return new HealthChecksView.Check(
        "ailments",
        status.ownHealthProblem().filter(own -> DISABLING.contains(own.cause())).isEmpty(),
        all.isEmpty() ? "no member reports a health problem" : String.join("; ", all));
  }

  private HealthChecksView.Check process() {
    EtcdProcessState state = parts.process().state();
    return new HealthChecksView.Check(
        "etcd-process",
        state.running(),
        state.running() ? "pid " + state.pid() : "the local etcd is stopped");
  }

  /**
   * Reports flags that etcd has refused. The check always passes, because all nodes may share the
   * configuration file, and a restart by a process supervisor would not fix the flags.
   */
  private HealthChecksView.Check flags() {
    return new HealthChecksView.Check(
        "etcd-flags",
        true,
        parts.process().binaryManager().refusedFlags().orElse("etcd accepts all flags"));
  }

  /** Checks the quorum through the local etcd only, because the check is about this node. */
  private HealthChecksView.Check quorum() {
    try {
      ClusterReading reading = parts.cluster().read(List.of(clientUrl.get()), DEADLINE);
      return new HealthChecksView.Check(
          "quorum",
          true,
          "linearizable read of cluster "
              + HexId.format(reading.clusterId())
              + " at revision "
              + reading.revision());
    } catch (E2dException e) {
      return new HealthChecksView.Check("quorum", false, e.getMessage());
    }
  }

  private static HealthChecksView.Check member(NodeStatusView status) {
    return new HealthChecksView.Check(
        "member", status.state() == NodeStatus.RUNNING, status.reason());
  }

  /**
   * Returns the checks of the peer address and of maintenance mode. A pause is intentional, so it
   * is shown but does not make a node unhealthy.
   */
  private static List<HealthChecksView.Check> of(PeerRelations standing, boolean unlisted) {
    Optional<String> address = standing.address();
    List<String> notices = standing.notices();
    return List.of(
        new HealthChecksView.Check(
            "address",
            address.isEmpty(),
            address.orElse(
                unlisted ? "no member list to compare with" : "matches the member list")),
        new HealthChecksView.Check(
            "stance",
            true,
            notices.isEmpty() ? "no maintenance mode is set" : String.join("; ", notices)));
  }

  private HealthChecksView.Check files() {
    List<String> lost = lostFiles.get();
    return new HealthChecksView.Check(
        "files",
        lost.isEmpty(),
        lost.isEmpty() ? "no data file was deleted while in use" : String.join("; ", lost));
  }

  public static HealthChecksView.Check disk(NodeStatusView status) {
    List<String> full =
        status.warnings().stream().filter(line -> line.startsWith(DiskReserve.WARNING)).toList();
    return new HealthChecksView.Check(
        "disk",
        full.isEmpty(),
        full.isEmpty() ? "no shortage of free space detected" : String.join("; ", full));
  }

  /**
   * Reports settings that could not be saved. The check always passes, because a failure could make
   * a process supervisor restart the node, which would lose those settings.
   */
  public static Optional<HealthChecksView.Check> settings(NodeStatusView status) {
    return status.warnings().stream()
        .filter(line -> line.startsWith(EffectiveConfiguration.UNSAVED))
        .findFirst()
        .map(line -> new HealthChecksView.Check("settings", true, "warning: " + line));
  }

  public static HealthChecksView.Check loops() {
    List<String> problems = Loop.problems();
    return new HealthChecksView.Check(
        "loops",
        problems.isEmpty(),
        problems.isEmpty()
            ? "no background task is stalled or failing"
            : String.join("; ", problems));
  }

  public static HealthChecksView.Check alarms(List<String> raised) {
    return new HealthChecksView.Check(
        "alarms",
        raised.isEmpty(),
        raised.isEmpty() ? "no etcd alarm is known" : String.join("; ", raised));
  }

  /**
   * Checks the certificates. Only unusable ones make the node unhealthy; those that must be renewed
   * soon are warnings in the status.
   */
  public static Optional<HealthChecksView.Check> certificates(List<CertificateView> all) {
    if (all.isEmpty()) {
      return Optional.empty();
    }
    List<String> useless =
        all.stream().filter(c -> !c.usable()).map(c -> c.file() + " " + c.problem()).toList();
    String until = all.stream().map(CertificateView::notAfter).min(String::compareTo).orElse("");
    return Optional.of(
        new HealthChecksView.Check(
            "certificates",
            useless.isEmpty(),
            useless.isEmpty() ? "valid at least until " + until : String.join("; ", useless)));
  }

  /**
   * Checks that this node has joined the gossip network. Rejected connections from unknown nodes
   * are only warnings in the status, and do not make this node unhealthy.
   */
  private HealthChecksView.Check gossip(NodeStatusView status) {
    Gossip.State state = parts.gossip().state();
    boolean alone = status.requiredClusterSize() > 1 && status.present().size() <= 1;
    String joined = alone ? "joined, but no other node is reachable" : "joined";
    String without = state.problem().isEmpty() ? "not joined yet" : state.problem();
    return new HealthChecksView.Check("gossip", state.joined(), state.joined() ? joined : without);
  }
}
