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
   * Counts and hashes the keys of one member. Needs no quorum.
   *
   * @param revision the last revision to include; 0 for the newest
   * @throws E2dException NOT_FOUND if the revision was compacted, REFUSED_FOR_NOW if the member has
   *     not reached it yet or is a learner
   */
  Proof prove(String endpoint, long revision, Duration deadline) throws E2dException;

  /**
   * Deletes all keys with a prefix and writes a marker key under it, in one revision. Does nothing
   * if the marker already has the given value, so the call is idempotent. Also does nothing in a
   * cluster with a {@link EtcdStandby#fence}.
   *
   * @param prefix the prefix of the keys to delete. {@code /_e2d} matches the key {@code /_e2d} and
   *     all keys below {@code /_e2d/}, but not {@code /_e2dx}. With a trailing slash, only the keys
   *     below match
   * @param marker a key below the prefix
   * @return whether this call, rather than an earlier one, made the change
   */
  boolean mark(
      List<String> endpoints, String prefix, String marker, String value, Duration deadline)
      throws E2dException;

  /** The value of a key by a linearizable read; empty if there is no such key. */
  Optional<String> get(List<String> endpoints, String key, Duration deadline) throws E2dException;

  /**
   * Returns the auth version: a number that grows with each change of users, roles or passwords,
   * and when authentication is enabled or disabled. It is read from the database file, even while
   * etcd runs, so it needs no permissions in etcd, but may be slightly out of date.
   *
   * @return 1 if there was never such a change; 0 if the version is unknown
   */
  long authVersion(Path database) throws E2dException;

  /**
   * Returns the auth version from the database file, after waiting briefly for the file to include
   * what etcd has applied.
   *
   * @param revision the revision that the file must reach
   * @param index a raft index to wait for briefly. The file need not reach it, because not every
   *     entry is written to the file
   * @return 0 if the version is unknown, or if the file does not reach the revision in time
   */
  long authVersion(Path database, long revision, long index) throws E2dException;

  /**
   * Asks a member for the number that {@link #authVersion(Path)} reads from a file. The request
   * changes no data, but etcd passes it through the Raft log, so the answer includes all earlier
   * changes.
   *
   * @return 0 if the member has no leader, or the cluster is older than etcd 3.5
   * @throws E2dException PRECONDITION_FAILED if authentication is enabled and denies this node
   *     access
   */
  long askAuthVersion(String endpoint, Duration deadline) throws E2dException;

  /**
   * Whether the keys and values written between two revisions total more than {@code bytes}. Reads
   * about that many bytes from the database file, even while etcd runs, and sends no request to
   * etcd.
   *
   * @throws E2dException if the file cannot be read, or lacks most of these revisions
   */
  boolean changesExceed(Path database, long after, long upTo, long bytes) throws E2dException;

  /** A snapshot that is being received; must be closed. */
  interface Snapshot extends AutoCloseable {
    /**
     * Returns the content. If the connection breaks, reading fails with an {@link
     * java.io.IOException}, so a truncated snapshot never looks complete.
     */
    InputStream stream();

    /** The total size in bytes, including the hash. Always present. */
    OptionalLong bytes();

    /**
     * Whether the member that sends the snapshot answers from its database within this time. The
     * request uses the snapshot's own connection, so it needs neither a handshake nor a login. Any
     * thread may call this.
     */
    boolean memberAnswers(Duration time);

    /** Closes the snapshot, which makes reads fail. Idempotent, and any thread may call it. */
    @Override
    void close();
  }

  /**
   * The count and the hash of a member's keys. Two hashes are comparable only if they have the same
   * {@code revision} and {@code compactRevision}, because etcd hashes what a compaction has left.
   *
   * <ul>
   *   <li>Two members at one revision are comparable as soon as both have executed the same
   *       compaction.
   *   <li>A backup in a temporary etcd is comparable with its source at the revision of the backup,
   *       until the source is compacted.
   *   <li>After a restore that has raised the revision, only the number of keys is comparable.
   *   <li>etcd 3.5 caches the hash of each compaction. Asked for exactly a compaction's revision,
   *       it reports the <em>previous</em> compaction as the compacted revision.
   * </ul>
   *
   * @param revision the revision that was hashed
   * @param compactRevision the last compacted revision that the hash covers; 0 for none
   * @param hash etcd's own hash of the keys up to the revision
   * @param keys how many keys there are at the revision
   */
  record Proof(long revision, long compactRevision, long hash, long keys) {}
}
