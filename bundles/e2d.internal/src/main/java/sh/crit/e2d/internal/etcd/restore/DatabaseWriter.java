package sh.crit.e2d.internal.etcd.restore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.DoubleConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;

/**
 * Writes a new database from a database and the changes after it, without an etcd. The same input
 * gives the same bytes. Leases do not run out meanwhile, and alarms are left out.
 *
 * <p><b>Lifecycle.</b> Get one from {@link EtcdRestore#writer}, pass it leases and revisions in
 * order, {@link #finish} it, and close it. After {@code finish} or any failure it can only be
 * closed. <b>Threading.</b> One thread at a time, also for {@code close}. <b>Errors.</b> {@link
 * E2dException}: PRECONDITION_FAILED from {@code apply} if the revision is not the next one, does
 * not fit the state, or uses a lease that was not granted; STORAGE_UNUSABLE for the disk.
 * <b>Cancellation.</b> Interrupt the thread; the error is CANCELLED.
 */
public interface DatabaseWriter extends EtcdChanges.Replay {
  /** The revision of the database, or the last one that was applied. */
  long revision();

  /** How long the writer has waited for the disk only because it is throttled. */
  Duration waited();

  /**
   * Writes the new database. It does not end with etcd's hash, and need not be durable.
   *
   * @param to a file that must not exist; afterwards it is complete or missing
   * @param progress receives the share of this call that is done, from 0 to 1
   * @return whether it has the old revisions; if not, it is compacted at {@link #revision}
   * @throws E2dException PRECONDITION_FAILED if the file exists
   */
  boolean finish(Path to, OldRevisions old, DoubleConsumer progress) throws E2dException;

  /** Removes the temporary files. Both databases stay. */
  @Override
  void close();

  /** What becomes of values that were overwritten or deleted. */
  enum OldRevisions {
    /**
     * They are compacted. The initial members of a cluster need this, because their quotas may
     * differ.
     */
    DROP,
    /** They are kept if the database then leaves space in the quota of this node's etcd. */
    KEEP_IF_SPACE
  }
}
