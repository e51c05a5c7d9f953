package sh.crit.e2d.web.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.node.ExplanationView;
import sh.crit.e2d.internal.node.HealingCause;

/**
 * Exports the cluster's health problems, and this node's measurements and automatic repairs, as
 * metrics.
 */
final class HealthProblemMetrics {
  private static final double MILLIS = 1000;
  private static final double PERCENT = 100;

  private final MetricsText metrics;

  HealthProblemMetrics(MetricsText metrics) {
    this.metrics = metrics;
  }

  void add(
      List<HealthProblem> healthProblems,
      Measurements measurements,
      List<ExplanationView> decisions) {
    healthProblems(healthProblems);
    healings(decisions);
    disk(measurements.disk());
    resources(measurements.processor(), measurements.ram());
    progress(measurements.progress());
    if (!measurements.equals(Measurements.NONE)) {
      metrics.gauge(
          "e2d_etcd_crashes",
          "Crashes of etcd since it was last stable",
          measurements.crashes().count());
    }
    Set<String> peers = new HashSet<>();
    measurements.links().stream().filter(link -> peers.add(link.peerUrl())).forEach(this::link);
    if (!measurements.comparison().versions().isEmpty()) {
      metrics.gauge(
          "e2d_data_versions",
          "Versions of the data at the last comparison, 1 if all members agree",
          measurements.comparison().versions().size());
    }
  }

  /**
   * Adds a gauge for each health problem. The problem's summary text is not a label, because it
   * contains measured values, and each change would start a new time series.
   */
  private void healthProblems(List<HealthProblem> healthProblems) {
    healthProblems.stream()
        .map(each -> Map.entry(each.member(), each.cause()))
        .distinct()
        .forEach(each ->
            metrics.labelled(
                "e2d_ailment",
                "1 for each health problem of a member",
                1,
                "member",
                each.getKey(),
                "cause",
                each.getValue().name()));
  }

  private void healings(List<ExplanationView> decisions) {
    for (HealingCause healing : HealingCause.values()) {
      healing
          .lastIn(decisions)
          .ifPresent(step ->
              metrics.time(
                  "e2d_healing_time_seconds",
                  "When this node last acted on an unhealthy member",
                  step.time(),
                  "cause",
                  healing.name()));
    }
  }

  private void disk(Measurements.Disk disk) {
    known("e2d_disk_sync_seconds", "Median fsync latency", disk.syncMillis(), MILLIS);
    if (!disk.equals(Measurements.Disk.NONE)) {
      known(
          "e2d_disk_stalled_seconds",
          "Duration of the current write stall",
          disk.stalledMillis(),
          MILLIS);
      metrics.gauge("e2d_disk_failing", "Whether writes fail", disk.failure().isEmpty() ? 0 : 1);
    }
  }

  private void resources(Measurements.Cpu cpu, Measurements.Ram ram) {
    known(
        "e2d_etcd_cpu_wait_ratio",
        "Fraction of time that etcd waits for CPU",
        cpu.waitPercent(),
        PERCENT);
    known(
        "e2d_etcd_cpu_slowdown",
        "The time that etcd runs or waits, divided by the time that it runs",
        cpu.slowdown(),
        1);
    if (cpu.waitPercent() != Measurements.UNKNOWN) {
      metrics.gauge(
          "e2d_etcd_cpu_throttled",
          "Whether the cgroup CPU limit throttles etcd",
          cpu.throttled() ? 1 : 0);
    }
    known("e2d_memory_limit_bytes", "The memory that etcd may use", ram.limitBytes(), 1);
    known(
        "e2d_memory_used_ratio",
        "Fraction of the memory limit that the kernel cannot reclaim",
        ram.usedPercent(),
        PERCENT);
  }

  private void progress(Measurements.Progress progress) {
    known(
        "e2d_etcd_silent_seconds",
        "How long etcd has been unresponsive",
        progress.silentMillis(),
        MILLIS);
    known(
        "e2d_etcd_behind_seconds",
        "How long etcd has lagged behind another member",
        progress.behindMillis(),
        MILLIS);
    known("e2d_etcd_behind_revisions", "Revisions that etcd lacks", progress.behindRevisions(), 1);
  }

  private void link(Measurements.Link link) {
    metrics.labelled(
        "e2d_peer_unreachable_ports",
        "Ports of another node that this one cannot reach",
        "peer",
        link.peerUrl(),
        link.unreachable().size());
    if (link.roundTripMillis() != Measurements.UNKNOWN) {
      metrics.labelled(
          "e2d_peer_round_trip_seconds",
          "The shortest of the last round trips to another node",
          "peer",
          link.peerUrl(),
          link.roundTripMillis() / MILLIS);
    }
    if (link.clockAheadMillis() != 0) {
      metrics.labelled(
          "e2d_peer_clock_ahead_seconds",
          "Minimum clock skew of another node, negative if it is behind",
          "peer",
          link.peerUrl(),
          link.clockAheadMillis() / MILLIS);
    }
  }

  private void known(String name, String help, long figure, double perUnit) {
    if (figure != Measurements.UNKNOWN) {
      metrics.gauge(name, help, figure / perUnit);
    }
  }
}
