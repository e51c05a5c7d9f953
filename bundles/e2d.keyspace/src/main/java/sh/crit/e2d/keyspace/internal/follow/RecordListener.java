package sh.crit.e2d.keyspace.internal.follow;

import java.time.Instant;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords.Value;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/**
 * Receives the new records of this node's member every few seconds. Register it as a service. All
 * calls come from one thread. A round is {@link #begin}, the records in their order, and {@link
 * #end}. Rounds without records are delivered too.
 */
public interface RecordListener {
  /**
   * The complete revisions that were written between two polls of the file. A member that catches
   * up writes them later than its cluster did.
   *
   * @param first the first revision; above {@code last} if nothing was written
   * @param continuous false if there may be a gap after the previous round: at the start, after a
   *     restore or a failure, or if a compaction has overtaken the reader. The revision may then
   *     even have decreased
   */
  record Round(Instant from, Instant to, long first, long last, boolean continuous) {}

  /** Begins a round. If the reading fails, the round has no end. */
  default void begin(Round round) {}

  /** Takes a record, whose value can be read only during this call. */
  void take(KeyRecord record, Value value) throws E2dException;

  /** Ends the round. */
  void end(Round round) throws E2dException;
}
