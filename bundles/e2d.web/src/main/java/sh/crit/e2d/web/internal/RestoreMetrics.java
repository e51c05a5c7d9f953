package sh.crit.e2d.web.internal;

import java.time.Duration;
import java.util.List;
import sh.crit.e2d.internal.snapshot.BackupOutlook;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * Metrics for the progress of a running restore, the estimated restore time, and the traffic to the
 * backup store.
 */
final class RestoreMetrics {
  /**
   * How long the backup outlook (restore estimate and store traffic) is cached. Each refresh sends
   * requests to the backup store, and a scrape never waits for them.
   */
  private static final Duration AGE = Duration.ofMinutes(5);

  private RestoreMetrics() {}

  static void progress(MetricsText metrics, List<RestoreView> restores) {
    if (restores.isEmpty()) {
      return;
    }
    RestoreView first = restores.get(0);
    metrics.gauge(
        "e2d_restore_progress_ratio",
        "How much of the running restore is done",
        first.percent() / 100.0);
    if (first.secondsLeft() >= 0) {
      metrics.gauge(
          "e2d_restore_remaining_seconds",
          "How long the running restore will still take",
          (double) first.secondsLeft());
    }
  }

  static void outlook(MetricsText metrics, Snapshots snapshots) {
    restorable(metrics, snapshots);
    snapshots.outlook(AGE, Duration.ZERO).traffic().ifPresent(day -> traffic(metrics, day));
  }

  static void restorable(MetricsText metrics, Snapshots snapshots) {
    snapshots.outlook(AGE, Duration.ZERO).restorable().ifPresent(its -> restorable(metrics, its));
  }

  private static void restorable(MetricsText metrics, BackupOutlook.Restorable stored) {
    metrics.gauge(
        "e2d_backup_changes_size_bytes",
        "Size of incremental backups since the last full backup",
        (double) stored.changesSize());
    if (!stored.testTime().isEmpty()) {
      metrics.gauge(
          "e2d_restore_estimate_seconds",
          "How long a restore would take, scaled from the last restore test",
          stored.restoreMillis() / 1000.0);
    }
    metrics.time(
        "e2d_restorable_from_time_seconds",
        "Start of the point-in-time recovery window",
        stored.fromTime());
    metrics.time(
        "e2d_restorable_to_time_seconds",
        "End of the point-in-time recovery window",
        stored.toTime());
  }

  private static void traffic(MetricsText metrics, BackupOutlook.Traffic day) {
    metrics.gauge(
        "e2d_store_day_requests",
        "Requests of all nodes to the store in the last 24 hours",
        (double) day.requests());
    metrics.gauge(
        "e2d_store_day_uploaded_bytes",
        "Bytes that all nodes sent to the store in the last 24 hours",
        (double) day.uploaded());
    metrics.gauge(
        "e2d_store_day_downloaded_bytes",
        "Bytes that all nodes read from the store in the last 24 hours",
        (double) day.downloaded());
    metrics.gauge(
        "e2d_store_day_complete",
        "Whether the store metrics cover all nodes and the whole day",
        day.sinceTime().isEmpty() && day.missing().isEmpty() ? 1 : 0);
  }
}
