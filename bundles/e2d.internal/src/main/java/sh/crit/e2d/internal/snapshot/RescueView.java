package sh.crit.e2d.internal.snapshot;

import java.util.List;

/**
 * The result of a rescue, which copies a backup store as it was at a given time. Times are ISO-8601
 * in UTC.
 *
 * @param url the URL of the new store
 * @param asOf the given time, by the source store's clock
 * @param objects the number of copied objects
 * @param bytes their total size
 * @param state what a restore from the new store uses: a backup, or {@code ID@REVISION}
 * @param clusterId the cluster whose data that state holds; empty if it is not known
 * @param fromTime the start of the point-in-time recovery window; empty without incremental backups
 * @param toTime the end of that window
 * @param backups all copied backups, newest first
 * @param problems what is missing, damaged or could not be verified, one line each
 */
public record RescueView(
    String url,
    String asOf,
    int objects,
    long bytes,
    String state,
    String clusterId,
    String fromTime,
    String toTime,
    List<BackupView> backups,
    List<String> problems) {
  public RescueView {
    backups = List.copyOf(backups);
    problems = List.copyOf(problems);
  }
}
