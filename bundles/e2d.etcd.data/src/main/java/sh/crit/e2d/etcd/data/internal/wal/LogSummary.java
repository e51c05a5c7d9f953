package sh.crit.e2d.etcd.data.internal.wal;

import java.util.List;

/**
 * The summary of a log.
 *
 * @param memberId the member that wrote it
 * @param clusterId the member's cluster
 * @param term the highest term in state, entries and snapshots
 * @param lastTerm of the last entry, or of the last snapshot if that is higher
 * @param lastIndex of the last entry, or of the last snapshot if that is higher
 * @param snapshots the snapshots recorded up to the commit index, oldest first
 * @param kept the entries that the caller asked to keep, in order, without replaced ones; some may
 *     be uncommitted
 * @param end where the log ends, and its last state
 */
public record LogSummary(
    long memberId,
    long clusterId,
    long term,
    long lastTerm,
    long lastIndex,
    List<LogSnapshot> snapshots,
    List<LogEntry> kept,
    LogEnd end) {
  public LogSummary {
    snapshots = List.copyOf(snapshots);
    kept = List.copyOf(kept);
  }

  /** Returns the commit index. */
  public long commit() {
    return end.state().commit();
  }
}
