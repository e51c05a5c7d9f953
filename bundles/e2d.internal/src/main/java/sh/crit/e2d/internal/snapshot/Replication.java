package sh.crit.e2d.internal.snapshot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Access to the backup stores through which a primary cluster and its standbys communicate. It
 * covers the full backups and the incremental backups ("changes") of any store, and small text
 * objects that are stored with them.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as in {@link Backups}. Each URL has the form
 * of {@code snapshot.file}. A {@link Tail} is not thread-safe.
 */
public interface Replication {

  /** The backups of a store. */
  Backups backups(String url);

  /** The interval at which this node stores changes between full backups; zero for never. */
  Duration deltaInterval();

  /**
   * Stores the pending changes as soon as they include the given revision, which is currently the
   * latest. Returns at once.
   */
  void flush(long revision);

  /** Reads a text object; empty if it does not exist. */
  Optional<Note> read(String url, String name) throws E2dException;

  /**
   * Writes a text object, which is encrypted if the backups are.
   *
   * @throws E2dException PRECONDITION_FAILED if the condition does not hold
   */
  void write(String url, String name, String text, Condition condition) throws E2dException;

  /** Returns the cluster and timeline of a backup, or of a later revision that is based on it. */
  History history(String url, String backup) throws E2dException;

  /** Returns the Raft term of a backup, also if the ID selects a later revision; 0 if unknown. */
  long term(String url, String backup) throws E2dException;

  /**
   * Returns the version of the local member's etcd users and roles, which increases whenever they
   * change; 0 if unknown.
   */
  long ownUsers();

  /** Returns the versions of the etcd users and roles for the newest backup in a store. */
  Users users(String url) throws E2dException;

  /**
   * Versions of users and roles, as in {@link #ownUsers}.
   *
   * @param backedUp the version in a full backup
   * @param latest the last version that is known after that backup
   */
  record Users(long backedUp, long latest) {}

  /** Returns a reader of a history's changes, which accesses the store only when it is called. */
  Tail tail(String url, History history);

  /**
   * A text object in a store.
   *
   * @param text the content; empty if the object lacks the required encryption
   * @param version the object's version, for a {@link Condition}
   */
  record Note(String text, String version) {}

  /**
   * A cluster and one of its timelines (numbered sequences of backups). Within a history, a
   * revision number always refers to the same data.
   */
  record History(long clusterId, long timeline) {}

  /**
   * Consecutive revisions.
   *
   * @param ttls the granted TTL of each of their leases, in seconds by lease ID; 0 if unknown
   */
  record Changes(List<EtcdChanges.Revision> revisions, Map<Long, Long> ttls) {}

  /** Reads the changes of one history as they arrive in the store. */
  interface Tail {

    /**
     * Reads a few megabytes of changes, including the revision that follows the given one.
     *
     * @param search whether to list the store if the changes are not where they are expected
     * @return empty if there are none yet
     * @throws E2dException COMPACTED if this history continues only with a newer backup;
     *     SNAPSHOT_DAMAGED if changes are missing or damaged and there is no such backup, or if the
     *     store has continued with another history
     */
    Optional<Changes> after(long revision, boolean search) throws E2dException;

    /**
     * Returns the latest known version of the primary's etcd users; 0 for none. It covers every
     * change to users up to the revisions that {@link #after} has returned. This call does not list
     * the store.
     */
    long users() throws E2dException;

    /**
     * Checks that the store has no later revisions. A caller that cannot wait for more changes
     * calls this after a search has found none.
     *
     * @throws E2dException COMPACTED if a backup has later revisions, whose changes may yet arrive
     */
    void requireComplete() throws E2dException;
  }
}
