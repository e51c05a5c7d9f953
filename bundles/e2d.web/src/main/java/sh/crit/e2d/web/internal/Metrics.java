package sh.crit.e2d.web.internal;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.health.Judgement;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.node.CompanionView;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.SpaceView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Writes the metrics of this node in Prometheus' text format. Times are exported as Unix timestamps
 * in seconds, so that Prometheus can compute their age at any moment.
 */
final class Metrics {
  private final Sources sources;
  private final String version;
  private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();

  Metrics(Sources sources, String version) {
    this.sources = sources;
    this.version = version;
  }

  /** Writes all metrics; returns their media type. */
  String write(OutputStream out) throws IOException {
    MetricsText metrics = new MetricsText();
    Optional<NodeService> nodeService = sources.nodeService();
    metrics.gauge("e2d_core_active", "Whether the e2d core is active", nodeService);
    nodeService.ifPresent(core -> node(metrics, core));
    Optional<Snapshots> snapshots = sources.snapshots();
    metrics.gauge("e2d_backup_configured", "Whether backups are configured", snapshots);
    snapshots.ifPresent(backups -> backups(metrics, backups.state()));
    snapshots.ifPresent(backups -> RestoreMetrics.outlook(metrics, backups));
    snapshots
        .map(Snapshots::byName)
        .ifPresent(both ->
            both.forEach((name, store) -> {
              backups(metrics.ofStore(name), store.state());
              RestoreMetrics.restorable(metrics.ofStore(name), store);
            }));
    sources.recentDeletions().stream()
        .max(Comparator.comparing(MassDeletionView::to))
        .ifPresent(last -> deletion(metrics, last));
    sources.clientCertificates().forEach(each -> clientCertificate(metrics, each));
    writer.write(out, metrics.all());
    return writer.getContentType();
  }

  private static void deletion(MetricsText metrics, MassDeletionView last) {
    metrics.gauge(
        "e2d_mass_deletion_keys", "Number of keys in the last mass deletion", (double) last.keys());
    metrics.time(
        "e2d_mass_deletion_time_seconds", "When the last mass deletion finished", last.to());
  }

  private void node(MetricsText metrics, NodeService core) {
    NodeStatusView status = core.nodeStatus();
    metrics.info(
        "e2d",
        "Names and versions of this node",
        "version",
        version,
        "node",
        status.node(),
        "cluster",
        status.clusterId(),
        "etcd_version",
        status.etcdVersion());
    for (NodeStatus state : NodeStatus.values()) {
      metrics.labelled(
          "e2d_state",
          "The state of this node, 1 for the current one",
          "state",
          state.name(),
          flag(status.state() == state));
    }
    judgement(metrics, Triage.judge(status));
    counts(metrics, status);
    warnings(metrics, status);
    members(metrics, status);
    etcd(metrics, status);
    RestoreMetrics.progress(metrics, status.restores());
    status.standby().ifPresent(part -> standby(metrics, part));
    status.companion().ifPresent(part -> companion(metrics, part));
    for (StoreStatus store : status.stores()) {
      store.companion().ifPresent(part -> companion(metrics.ofStore(store.name()), part));
    }
    core.space().ifPresent(space -> space(metrics, space));
    certificates(metrics, status.certificates());
    health(metrics, core.healthChecks());
    decisions(metrics, core.explain(1));
    new HealthProblemMetrics(metrics)
        .add(status.ailments(), core.measurements(), core.explain(Integer.MAX_VALUE));
  }

  static void judgement(MetricsText metrics, Judgement judgement) {
    for (ClusterCondition each : ClusterCondition.values()) {
      metrics.labelled(
          "e2d_condition",
          "The cluster's condition, 1 for the current one",
          "condition",
          each.name(),
          flag(judgement.condition() == each));
    }
    metrics.gauge(
        "e2d_data_at_risk",
        "Whether the data is less safe than the configuration intends",
        flag(judgement.risk().exceedsPlan()));
    rpo(metrics, judgement);
    judgement.stores().forEach((name, its) -> rpo(metrics.ofStore(name), its));
  }

  private static void rpo(MetricsText metrics, Judgement judgement) {
    judgement
        .rpoSeconds()
        .ifPresent(age ->
            metrics.gauge(
                "e2d_backup_rpo_seconds",
                "Age of the oldest write that is not backed up",
                (double) age));
  }

  private static void companion(MetricsText metrics, CompanionView part) {
    metrics.gauge(
        "e2d_recorder",
        "Whether this companion takes the full and incremental backups",
        flag(part.records()));
  }

  private static void standby(MetricsText metrics, StandbyView part) {
    for (StandbyView.Role role : StandbyView.Role.values()) {
      metrics.labelled(
          "e2d_role",
          "The cluster's replication role, 1 for the current one",
          "role",
          role.name(),
          flag(part.role() == role));
    }
    metrics.gauge(
        "e2d_standby_problem",
        "Whether the standby or its primary needs an operator",
        flag(!part.problem().isEmpty()));
    if (part.role() == StandbyView.Role.STANDBY && part.revision() > 0) {
      metrics.gauge(
          "e2d_standby_lag_revisions",
          "Revisions that the primary has reported and this standby lacks",
          (double) part.revisionsBehind());
      metrics.gauge(
          "e2d_standby_lag_seconds",
          "Age of the primary's last state that this standby is known to have",
          part.secondsBehind());
    }
  }

  private static void counts(MetricsText metrics, NodeStatusView status) {
    metrics.gauge(
        "e2d_waiting_for",
        "Number of conditions that this node waits for",
        status.waitingFor().size());
    metrics.gauge(
        "e2d_warnings",
        "Number of problems that an operator should solve",
        status.warnings().size());
    metrics.gauge(
        "e2d_nodes_present",
        "Nodes that were recently active, including this one",
        status.present().size());
    metrics.gauge("e2d_nodes_paused", "Nodes that an operator has paused", status.paused().size());
    metrics.gauge(
        "e2d_gossip_secured", "Whether gossip is encrypted", flag(status.gossipSecured()));
    metrics.gauge(
        "e2d_required_members", "The configured number of members", status.requiredClusterSize());
  }

  private static void warnings(MetricsText metrics, NodeStatusView status) {
    status.codedWarnings().stream()
        .map(Notice::code)
        .distinct()
        .forEach(code ->
            metrics.labelled("e2d_warning", "1 for each warning of this node", "code", code, 1));
  }

  private static void members(MetricsText metrics, NodeStatusView status) {
    for (MemberView.Role role : MemberView.Role.values()) {
      long count = status.members().stream().filter(m -> m.role() == role).count();
      metrics.labelled(
          "e2d_members",
          "Members that the cluster lists, by role",
          "role",
          role.name(),
          (double) count);
    }
    for (MemberView.Status how : MemberView.Status.values()) {
      long count = status.members().stream().filter(m -> m.status() == how).count();
      metrics.labelled(
          "e2d_members_by_status",
          "Members that the cluster lists, by health status",
          "status",
          how.name(),
          (double) count);
    }
    boolean leads = !status.leader().isEmpty() && status.leader().equals(status.node());
    metrics.gauge("e2d_leader", "Whether this node's member is the leader", flag(leads));
  }

  private static void etcd(MetricsText metrics, NodeStatusView status) {
    boolean up =
        status.companion().isPresent() ? !status.clientUrl().isEmpty() : status.etcdPid() > 0;
    metrics.gauge("e2d_etcd_up", "Whether this node's etcd runs", flag(up));
    metrics.gauge(
        "e2d_etcd_adopted",
        "Whether a previous e2d process started this node's etcd",
        flag(status.etcdAdopted()));
    ProcessHandle.of(status.etcdPid())
        .filter(process -> status.etcdPid() > 0)
        .flatMap(process -> process.info().startInstant())
        .ifPresent(start ->
            metrics.gauge(
                "e2d_etcd_start_time_seconds",
                "When this node's etcd was started",
                start.toEpochMilli() / 1000.0));
    status.members().stream()
        .filter(member -> member.peerUrl().equals(status.peerUrl()) && member.dbSize() > 0)
        .findFirst()
        .ifPresent(own -> {
          metrics.gauge(
              "e2d_etcd_db_size_bytes",
              "Size of the local etcd's database file",
              (double) own.dbSize());
          metrics.gauge(
              "e2d_etcd_revision", "The revision of this node's etcd", (double) own.revision());
        });
  }

  private static void space(MetricsText metrics, SpaceView space) {
    metrics.gauge(
        "e2d_etcd_db_in_use_bytes",
        "Size of the database after defragmentation",
        (double) space.inUse());
    if (space.quota() > 0) {
      metrics.gauge(
          "e2d_etcd_db_quota_bytes",
          "The size of the database file at which etcd accepts no more writes",
          (double) space.quota());
    }
    metrics.time(
        "e2d_etcd_db_full_time_seconds",
        "When the quota will be reached at the recent growth rate",
        space.fullTime());
  }

  private static void certificates(MetricsText metrics, List<CertificateView> all) {
    for (CertificateView certificate : all) {
      metrics.labelled(
          "e2d_certificate_problem",
          "Whether a certificate needs attention",
          "certificate",
          certificate.use(),
          flag(!certificate.problem().isEmpty()));
      metrics.time(
          "e2d_certificate_expiry_time_seconds",
          "When a certificate expires",
          certificate.notAfter(),
          "certificate",
          certificate.use());
    }
  }

  private static void clientCertificate(MetricsText metrics, ClientCertificateView client) {
    String[] labels = {"client", client.name(), "id", client.id()};
    metrics.labelled(
        "e2d_client_certificate_problem",
        "Whether a client's certificate needs attention",
        flag(!client.problem().isEmpty()),
        labels);
    metrics.time(
        "e2d_client_certificate_expiry_time_seconds",
        "When a client's certificate expires",
        client.notAfter(),
        labels);
  }

  private static void health(MetricsText metrics, HealthChecksView health) {
    metrics.gauge("e2d_healthy", "Whether every check passed", flag(health.healthy()));
    for (HealthChecksView.Check check : health.checks()) {
      metrics.labelled(
          "e2d_check_passed",
          "Whether a health check passed",
          "check",
          check.name(),
          flag(check.passed()));
    }
  }

  private static void decisions(MetricsText metrics, List<ExplanationView> last) {
    for (ExplanationView decision : last) {
      metrics.gauge(
          "e2d_last_decision_round",
          "The round of the last decision that changed anything",
          (double) decision.round());
      metrics.time(
          "e2d_last_decision_time_seconds",
          "When the last decision was made that changed anything",
          decision.time());
    }
  }

  private static void backups(MetricsText metrics, Snapshots.State state) {
    metrics.gauge(
        "e2d_backup_failing",
        "Whether the last backup attempt failed",
        flag(state.cause().isPresent()));
    metrics.gauge(
        "e2d_backup_changes_overdue",
        "Whether incremental backups are overdue",
        flag(!state.changesOverdue().isEmpty()));
    metrics.gauge(
        "e2d_backup_warnings",
        "Warnings about the store and its backups",
        (double) state.warnings());
    backupTimes(metrics, state);
  }

  private static void backupTimes(MetricsText metrics, Snapshots.State state) {
    metrics.time(
        "e2d_backup_next_time_seconds", "When the next backup is due here", state.nextTime());
    metrics.time(
        "e2d_backup_verified_time_seconds",
        "When the newest verified backup was taken",
        state.provenTime());
    metrics.time(
        "e2d_backup_current_time_seconds",
        "The last time at which a verified backup was known to be complete",
        state.currentTime());
    if (state.newest() != null) {
      newest(metrics, state.newest());
    }
  }

  private static void newest(MetricsText metrics, BackupView newest) {
    metrics.gauge(
        "e2d_backup_revision", "The revision of the newest backup", (double) newest.revision());
    metrics.gauge(
        "e2d_backup_size_bytes",
        "The stored size of the newest backup",
        (double) newest.storedSize());
    metrics.time("e2d_backup_time_seconds", "When the newest backup was taken", newest.time());
    metrics.time(
        "e2d_backup_drilled_time_seconds",
        "Time of the newest backup's last restore test",
        newest.drilled());
  }

  private static double flag(boolean value) {
    return value ? 1 : 0;
  }
}
