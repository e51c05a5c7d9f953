package sh.crit.e2d.internal.snapshot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.spi.storage.Condition;

/**
 * Access to the backup stores through which a primary cluster and its standbys communicate: the
 * backups and changes of any store, and small texts that are stored with them.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link Backups}. Each URL has the form of
 * {@code snapshot.file}. A {@link Tail} belongs to one thread at a time.
 */
public interface Replication {

  /** The backups of a store. */
  Backups backups(String url);

  /** How soon this node stores the changes between its backups; zero for never. */
  Duration deltaInterval();

  /**
   * Stores the changes as soon as this revision, currently the last, has been recorded. Returns at
   * once.
   */
  void flush(long revision);

  /** Reads a text; empty if there is none. */
  Optional<Note> read(String url, String name) throws E2dException;

  /**
   * Writes a text, which is encrypted if the backups are.
   *
   * @throws E2dException PRECONDITION_FAILED if the condition does not hold
   */
  void write(String url, String name, String text, Condition condition) throws E2dException;

  /** The history to which a backup, or a state after it, belongs. */
  History history(String url, String backup) throws E2dException;

  /** Raft's term at a backup, or at the backup that a state is based on; 0 if it is unknown. */
  long term(String url, String backup) throws E2dException;

  /** The version of this member's users and roles, which each change raises; 0 if it is unknown. */
  long ownUsers();

  /** The versions of the users in a store, as of its newest backup. */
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
   * A text in a store.
   *
   * @param text empty if it is not encrypted although it has to be
   * @param version for a {@link Condition}
   */
  record Note(String text, String version) {}

  /** A cluster and one of its timelines. Within it, each revision has one content. */
  record History(long clusterId, long timeline) {}

  /**
   * Revisions without a gap.
   *
   * @param ttls the seconds that their leases were granted for; 0 if unknown
   */
  record Changes(List<EtcdChanges.Revision> revisions, Map<Long, Long> ttls) {}

  /** The changes of one history, as they arrive. */
  interface Tail {

    /**
     * Reads some megabytes of changes, including the revision after this one.
     *
     * @param search whether to list the store if they are not where they are expected
     * @return empty if there are none yet
     * @throws E2dException COMPACTED if this history continues only with a newer backup;
     *     SNAPSHOT_DAMAGED if changes are missing or damaged and there is no such backup, or if the
     *     store has continued with another history
     */
    Optional<Changes> after(long revision, boolean search) throws E2dException;

    /**
     * The latest known version of the primary's users; 0 for none. It includes every change of
     * users before a revision that {@link #after} has returned. This call does not list the store.
     */
    long users() throws E2dException;

    /**
     * Checks that the store has no later revisions. For a caller that cannot wait, after a search
     * that has found no changes.
     *
     * @throws E2dException COMPACTED if a backup has later revisions, whose changes may yet arrive
     */
    void requireComplete() throws E2dException;
  }
}
