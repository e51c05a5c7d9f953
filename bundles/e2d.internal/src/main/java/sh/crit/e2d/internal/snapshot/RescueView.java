package sh.crit.e2d.internal.snapshot;

import java.util.List;

/**
 * A store that was copied as it was at some time. Times are ISO-8601 in UTC.
 *
 * @param url of the new store
 * @param asOf the time by the previous store's clock
 * @param objects how many were copied
 * @param bytes their size
 * @param state what a restore from the new store takes: a backup, or {@code ID@REVISION}
 * @param clusterId of the cluster whose data that is; empty if it is not known
 * @param fromTime the first second that the changes can bring back; empty without changes
 * @param toTime the last such second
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
