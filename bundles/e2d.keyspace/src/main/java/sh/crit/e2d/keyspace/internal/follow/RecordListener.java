package sh.crit.e2d.keyspace.internal.follow;

import java.time.Instant;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/**
 * Receives the new records in the local etcd member's database every few seconds. Register it as an
 * OSGi service. All calls come from one thread. Each poll is delivered as a round: {@link #begin},
 * the records in order, and {@link #end}. Rounds without records are delivered too.
 */
public interface RecordListener {
  /**
   * The complete revisions that were written between two polls of the database file. On a member
   * that is catching up, these times are later than the cluster's original writes.
   *
   * @param first the first revision; above {@code last} if nothing was written
   * @param continuous false if records may be missing since the previous round: at the start, after
   *     a restore or a failure, or if etcd compacted them before they were read. The revision may
   *     then even have decreased
   */
  record Round(Instant from, Instant to, long first, long last, boolean continuous) {}

  /** Begins a round. If reading the records fails, {@code end} is not called for this round. */
  default void begin(Round round) {}

  /** Receives a record, whose value can be read only during this call. */
  void take(KeyRecord record, Value value) throws E2dException;

  /** Ends the round. */
  void end(Round round) throws E2dException;
}
