package sh.crit.e2d.internal.etcd.restore;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;

/**
 * The data of a member that takes no more writes, because its etcd is stopped or has no quorum. The
 * data is read from the member's files, so this needs no login and works for a learner too. Only
 * committed data is included, and the files are never changed.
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

  /** Opens the database as an etcd snapshot. The stream fails if the file changes meanwhile. */
  EtcdContent.Snapshot snapshot() throws E2dException;

  /**
   * Copies the database, which takes time and disk space, and applies to the copy the committed
   * requests that are only in the Raft log. The member's etcd must be stopped.
   *
   * @param directory where the copy is made
   * @return the copy; empty if the database already includes all committed requests
   */
  Optional<MemberRemains> completed(Path directory) throws E2dException;

  @Override
  void close();

  /**
   * The state of a database.
   *
   * @param admitted whether the database lists the member, as a current or a removed one
   * @param term the term of the last log entry that the database includes
   * @param index the index of that entry
   * @param authVersion see {@link EtcdContent#authVersion}
   * @param clusterVersion a version such as 3.5.0; empty if the members had not agreed on one
   * @param written when the member last wrote to the database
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
