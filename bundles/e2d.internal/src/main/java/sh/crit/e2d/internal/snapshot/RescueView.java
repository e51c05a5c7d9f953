package sh.crit.e2d.internal.snapshot;

import java.util.List;

/**
 * A copy of a store as it was at some time. Times are ISO-8601 in UTC.
 *
 * @param url of the new store
 * @param asOf the time by the source store's clock
 * @param objects how many were copied
 * @param bytes their size
 * @param state what a restore from the new store uses: a backup, or {@code ID@REVISION}
 * @param clusterId of the cluster whose data that is; empty if it is not known
 * @param fromTime the start of the point-in-time recovery window; empty without changes
 * @param toTime the end of that window
 * @param backups all that were copied, the newest first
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
