package sh.crit.e2d.internal.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * What can be restored, how fast, and at what cost.
 *
 * @param restorable empty if the store has no backup, cannot be read, or has not answered yet
 * @param traffic empty if it has not been added up yet
 */
public record BackupOutlook(Optional<Restorable> restorable, Optional<Traffic> traffic) {
  /** Before the first answer. */
  public static final BackupOutlook UNKNOWN = new BackupOutlook(Optional.empty(), Optional.empty());

  /**
   * What the store holds. Times are ISO-8601 in UTC.
   *
   * @param time when the store was queried
   * @param fromTime the start of the point-in-time recovery window; empty if no changes are stored
   * @param toTime the end of that window; empty likewise
   * @param changesSize the stored bytes of the changes after the newest backup
   * @param restoreMillis how long a restore of the newest state would take until etcd has started;
   *     0 without a restore test
   * @param testTime the time of the restore test that this estimate is scaled from; empty for none
   */
  public record Restorable(
      String time,
      String fromTime,
      String toTime,
      long changesSize,
      long restoreMillis,
      String testTime) {}

  /**
   * The nodes' traffic with the store in the last 24 hours.
   *
   * @param requests HTTP requests; for a store without them, its operations
   * @param uploaded bytes of objects that were sent to it
   * @param downloaded bytes of objects that were read from it
   * @param sinceTime when the last of these nodes began to count, ISO-8601 in UTC; empty if all
   *     have counted for the whole day
   * @param nodes the names of the nodes that are included
   * @param missing the names of those that have not reported their traffic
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
