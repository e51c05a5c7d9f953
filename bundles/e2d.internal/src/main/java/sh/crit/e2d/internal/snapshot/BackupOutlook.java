package sh.crit.e2d.internal.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * What can be restored from the backup store, how fast, and how much traffic the store causes.
 *
 * @param restorable empty if the store has no backup, cannot be read, or has not answered yet
 * @param traffic empty if the nodes' traffic has not been added up yet
 */
public record BackupOutlook(Optional<Restorable> restorable, Optional<Traffic> traffic) {
  /** The outlook before the first answer from the store or the nodes. */
  public static final BackupOutlook UNKNOWN = new BackupOutlook(Optional.empty(), Optional.empty());

  /**
   * What the store holds. Times are ISO-8601 in UTC.
   *
   * @param time when the store was queried
   * @param fromTime the start of the point-in-time recovery window; empty without incremental
   *     backups
   * @param toTime the end of that window; empty likewise
   * @param changesSize the stored bytes of the incremental backups after the newest full backup
   * @param restoreMillis how long a restore of the newest data would take until etcd has started; 0
   *     without a restore test
   * @param testTime the time of the restore test that this estimate is scaled from; empty for none
   * @param missingKeys the IDs of the keys that backups need, but that are not configured
   */
  public record Restorable(
      String time,
      String fromTime,
      String toTime,
      long changesSize,
      long restoreMillis,
      String testTime,
      List<String> missingKeys) {
    public Restorable {
      missingKeys = List.copyOf(missingKeys);
    }
  }

  /**
   * The nodes' traffic with the store in the last 24 hours.
   *
   * @param requests the number of HTTP requests, or of operations if the store does not use HTTP
   * @param uploaded bytes of objects that were sent to the store
   * @param downloaded bytes of objects that were read from the store
   * @param sinceTime when the last of the included nodes began to count, ISO-8601 in UTC; empty if
   *     all have counted for the whole day
   * @param nodes the names of the nodes that are included
   * @param missing the names of the nodes that have not reported their traffic
   */
  public record Traffic(
      long requests,
      long uploaded,
      long downloaded,
      String sinceTime,
      List<String> nodes,
      List<String> missing) {
    public Traffic {
      nodes = List.copyOf(nodes);
      missing = List.copyOf(missing);
    }
  }
}
