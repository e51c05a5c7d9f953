package sh.crit.e2d.internal.etcd.client;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reads the content of an etcd.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}; a stream belongs to
 * one thread at a time.
 */
public interface EtcdContent {
  /**
   * Opens a snapshot of one member's database, with etcd's hash at its end. Data is requested as it
   * is read, so that a slow reader needs no memory.
   *
   * @param silence how long the member may send nothing before the stream fails; the total time is
   *     not limited
   */
  Snapshot snapshot(String endpoint, Duration silence) throws E2dException;

  /**
   * Counts and hashes the keys of one member, without quorum.
   *
   * @param revision up to which revision; 0 for the newest
   * @throws E2dException NOT_FOUND if the revision was compacted, REFUSED_FOR_NOW if the member has
   *     not reached it yet or is a learner
   */
  Proof prove(String endpoint, long revision, Duration deadline) throws E2dException;

  /**
   * Deletes all keys with a prefix and writes a marker key there, in one revision, unless the
   * marker already has that value. A second call therefore changes nothing. Neither does a call in
   * a cluster with a {@link EtcdStandby#fence}.
   *
   * @param prefix of the keys to delete. For {@code /_e2d} these are the key {@code /_e2d} and all
   *     below {@code /_e2d/}, but not {@code /_e2dx}; with a slash at its end only those below
   * @param marker a key below the prefix
   * @return whether this call has made the change, and not an earlier one
   */
  boolean mark(
      List<String> endpoints, String prefix, String marker, String value, Duration deadline)
      throws E2dException;

  /** The value of a key by a linearizable read; empty if there is no such key. */
  Optional<String> get(List<String> endpoints, String key, Duration deadline) throws E2dException;

  /**
   * Returns a number that grows with each change of users, roles or passwords, and when
   * authentication is enabled or disabled. It is read from the file of an etcd that may be running,
   * so it needs no rights in etcd, and may be a moment behind.
   *
   * @return 1 if none of them was ever changed; 0 if it is unknown
   */
  long authVersion(Path database) throws E2dException;

  /**
   * Returns the authentication version from the file, after waiting briefly for the file to include
   * what etcd has applied.
   *
   * @param revision the revision that the file must have
   * @param index a raft index, which the file need not reach, because not every entry is written to
   *     it
   * @return 0 if the version is unknown, or if the file lacks the revision for too long
   */
  long authVersion(Path database, long revision, long index) throws E2dException;

  /**
   * Asks a member for the number that {@link #authVersion(Path)} reads from a file. The question
   * changes no data, but etcd passes it through its log, so the answer includes all earlier
   * changes.
   *
   * @return 0 if the member has no leader, or the cluster is older than etcd 3.5
   * @throws E2dException PRECONDITION_FAILED if authentication is enabled and keeps this node out
   */
  long askAuthVersion(String endpoint, Duration deadline) throws E2dException;

  /**
   * Whether the keys and values of the changes between two revisions exceed {@code bytes}. Reads
   * about that many bytes from the file of an etcd that may be running, and sends no request to
   * etcd.
   *
   * @throws E2dException also if the file lacks most of these changes
   */
  boolean changesExceed(Path database, long after, long upTo, long bytes) throws E2dException;

  /** A snapshot that is being received; must be closed. */
  interface Snapshot extends AutoCloseable {
    /**
     * The content. If the connection breaks, reading fails with an {@link java.io.IOException}; the
     * stream never ends early.
     */
    InputStream stream();

    /** The total size with the hash, which is always known. */
    OptionalLong bytes();

    /**
     * Whether its member answers from its database within this time. It is asked over the
     * snapshot's own connection, which needs neither a handshake nor a login. Any thread may call
     * this.
     */
    boolean memberAnswers(Duration time);

    /**
     * Closes the snapshot, which makes a reader fail. Any thread may call this, also repeatedly.
     */
    @Override
    void close();
  }

  /**
   * The number and the hash of a member's keys. Two hashes are comparable only if both revisions
   * are equal, because etcd hashes what a compaction has left.
   *
   * <ul>
   *   <li>Two members at one revision are comparable as soon as both have executed the same
   *       compaction.
   *   <li>A backup in a temporary etcd is comparable with its source at the revision of the backup,
   *       until the source is compacted.
   *   <li>After a restore that has raised the revision, only the number of keys is comparable.
   *   <li>etcd 3.5 keeps the hash of each compaction. For exactly that revision it returns the
   *       compaction <em>before</em> it.
   * </ul>
   *
   * @param revision the revision that was hashed
   * @param compactRevision the last compacted revision that the hash covers; 0 for none
   * @param hash etcd's own hash of the keys up to the revision
   * @param keys how many keys there are at the revision
   */
  record Proof(long revision, long compactRevision, long hash, long keys) {}
}
