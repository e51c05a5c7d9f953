package sh.crit.e2d.internal.etcd.restore;

import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;

/**
 * The data of a member that takes no more writes, because its etcd is stopped or has no quorum. It
 * is read from files, so it needs no login and works for a learner too. It holds only what the
 * cluster has committed, and the member's files are never changed.
 *
 * <p><b>Lifecycle.</b> Must be closed. <b>Threading.</b> One thread at a time. <b>Errors and
 * cancellation</b> as {@link DatabaseRecords}.
 */
public interface MemberRemains extends AutoCloseable {
  /** Returns what the database had applied when it was opened. */
  Applied applied();

  /** Returns the keys and their history. */
  DatabaseRecords records();

  /** Returns the seconds that a lease was granted for; 0 if it has ended. */
  long grantedTtl(long lease) throws E2dException;

  /** Opens the database as etcd would send it. The stream fails if the file changes meanwhile. */
  EtcdContent.Snapshot snapshot() throws E2dException;

  /**
   * Applies the committed requests that are only in the log to a copy of the database, which takes
   * the time and the space of that copy. The member's etcd must be stopped.
   *
   * @return empty if the database lacks none
   */
  Optional<MemberRemains> completed() throws E2dException;

  @Override
  void close();

  /**
   * The state of a database.
   *
   * @param admitted whether it lists the member, as a present or a removed one
   * @param term of the last entry of the log that it includes
   * @param index of that entry
   * @param authVersion see {@link EtcdContent#authVersion}
   * @param clusterVersion such as 3.5.0; empty if the members had not agreed on one
   * @param written when the member last wrote to it
   */
  record Applied(
      long clusterId,
      long memberId,
      boolean admitted,
      long term,
      long index,
      long revision,
      long authVersion,
      String clusterVersion,
      Instant written) {}
}
