package sh.crit.e2d.etcd.data.internal.wal;

import java.util.List;

/**
 * The summary of a write-ahead log.
 *
 * @param memberId the member that wrote the log
 * @param clusterId the member's cluster
 * @param term the highest term in any hard state, entry or snapshot
 * @param lastTerm the term at {@code lastIndex}
 * @param lastIndex the index of the last entry, or of the last snapshot if that is higher
 * @param snapshots the snapshots recorded up to the commit index, oldest first
 * @param kept the entries that the caller asked to keep, in order, except those that a leader
 *     overwrote; some may be uncommitted
 * @param end where the log ends, and its last hard state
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
