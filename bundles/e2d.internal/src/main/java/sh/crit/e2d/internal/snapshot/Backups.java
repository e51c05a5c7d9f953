package sh.crit.e2d.internal.snapshot;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/**
 * The backups of the configured store, for restoring a cluster. A "state" is the data at one
 * revision: a full backup, plus any incremental backups ("changes") up to that revision.
 *
 * <p><b>Lifecycle.</b> Registered while {@code snapshot.file} is configured; the first call fails
 * if there is no storage plugin for it. <b>Threading.</b> May be called from any thread; calls
 * block. <b>Errors.</b> {@link E2dException} as in {@link sh.crit.e2d.spi.storage.Store};
 * SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED and WRONG_KEY for a backup that cannot be used.
 * <b>Cancellation.</b> Interrupt the thread.
 */
public interface Backups {
  /**
   * Returns the newest backup that can be restored, skipping those that this process has found
   * unusable. Reads only the store's catalog.
   *
   * @return empty if the store was reached and has no backup at all
   * @throws E2dException if the store fails, or if it has backups but none is usable, which is
   *     never reported as an empty store
   */
  Optional<Offer> newest() throws E2dException;

  /** Returns the newest restorable backup, and reports the progress of checking the changes. */
  Optional<Offer> newest(RestoreMeter progress) throws E2dException;

  /**
   * Returns a number that changes while {@link #newest} makes progress. That method can take long,
   * because it checks the changes. This one returns at once.
   */
  long progress();

  /**
   * Returns the ID of the state that {@link #newest} last refused to offer without an operator's
   * command. This is one of: a backup that lacks the required encryption; the last restorable state
   * ({@code ID@REVISION}) of a backup whose changes cannot all be applied; or the state that waits
   * for a {@link #choice}.
   */
  Optional<String> withheld();

  /**
   * Returns the choice that the operator was last asked to make, for example when the newest keys
   * can be restored only with outdated etcd users. While a required choice is open, {@link #newest}
   * fails with the text of the choice. Calling {@link #release} with any state in the store makes
   * the choice. Returns at once.
   */
  Optional<BackupState.Choice> choice();

  /**
   * Allows {@link #newest} to offer, and {@link #fetch} to read, the state that was {@link
   * #withheld}, or an earlier state of the same backup. This lasts until the service stops.
   */
  void release(String id);

  /**
   * Fetches, unpacks and verifies a whole backup. This node then does not delete the backup for a
   * day, whatever its age, because other nodes may still be reading it.
   *
   * @param id the ID from an offer, possibly another node's
   * @param to a file that does not exist yet; it is removed after a failure
   */
  Fetched fetch(String id, Path to) throws E2dException;

  /** Fetches a backup, and reports the progress. */
  Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException;

  /**
   * Fetches a backup. If its changes reuse a lease ID, that lease keeps its first TTL, not its
   * latest.
   */
  Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException;

  /**
   * Returns the revision, time and leases of a state, from which its restore is planned.
   *
   * @param id as for {@link #fetch}
   * @param now the time of the restore
   * @param inPlaceRestores whether the restore replaces a running cluster, whose later states are
   *     discarded on purpose
   * @return empty if the implementation does not know
   */
  Optional<Basis> basis(String id, Instant now, boolean inPlaceRestores) throws E2dException;

  /** Whether etcd's users or roles are known to have changed after the given state. */
  boolean hasPreviousUsers(String id) throws E2dException;

  /** Returns the last known state of a cluster's leases that may hold locks. */
  LastSessions lastSessions(long clusterId) throws E2dException;

  /**
   * Returns approximately the highest revision that any cluster of this store is known to have
   * reached.
   */
  long highestRevision() throws E2dException;

  /** Records a revision for {@link #highestRevision}, even if no backup will ever have it. */
  void noteRevision(long revision) throws E2dException;

  /**
   * Returns the etcd version that the cluster ran when it was last backed up. Reads only the
   * catalog.
   *
   * @param id the state to restore, which may be older than that last backup
   */
  Optional<LastEtcd> lastEtcd(String id) throws E2dException;

  /**
   * The etcd from which a cluster was last backed up.
   *
   * @param time when that backup began, in milliseconds since 1970
   */
  record LastEtcd(String version, long time) {}

  /**
   * What is known of a state without reading its database.
   *
   * @param revision the state's revision; 0 if unknown
   * @param asOf the time from which the age of leases is counted, unless {@code leases} lists them;
   *     empty if unknown
   * @param leasesSeen when the leases were recorded, in milliseconds since 1970; 0 for never
   */
  record Basis(long revision, Optional<Instant> asOf, KnownLeases leases, long leasesSeen) {}

  /**
   * Checks that {@link #fetch} is possible here: the store has the backup, the configured
   * encryption key opens it, and there is enough disk space. Reads at most the beginning of the
   * backup and writes nothing. This node then keeps the backup for a day, as after {@link #fetch}.
   *
   * @param id as for {@link #fetch}
   * @param to the target; the size of an existing file there counts as free space, because it is
   *     removed first
   */
  void probe(String id, Path to) throws E2dException;

  /**
   * Returns the size of a backup's database, without later changes; 0 if it is not known.
   *
   * @param id as for {@link #fetch}
   */
  long bytes(String id) throws E2dException;

  /**
   * Stops offering a backup, because its content turned out to be unusable.
   *
   * @param reason why it is unusable, in one line
   */
  void reject(String id, String reason) throws E2dException;

  /**
   * A backup that can be restored.
   *
   * @param id its permanent name in this store; the same for all nodes that use the store
   * @param revision etcd's revision in it; 0 if it is not known
   * @param time when it was made
   * @param verified whether it has been read back and verified
   * @param clusterId its cluster; 0 if it is not known
   * @param term the raft term when it was made; 0 if it is not known
   * @param index a raft index up to which it is known to be complete; 0 if it is not known
   * @param follows the ID of the cluster from which this backup's cluster was restored; 0 if none
   *     is known
   */
  record Offer(
      String id,
      long revision,
      Instant time,
      boolean verified,
      long clusterId,
      long term,
      long index,
      long follows) {
    public Offer {
      Objects.requireNonNull(id, "id");
      Objects.requireNonNull(time, "time");
    }

    /** Returns this offer in the form in which nodes announce it to each other. */
    public BackupState.Offer announced() {
      return new BackupState.Offer(
          id, revision, clusterId, term, index, time.toEpochMilli(), verified, follows);
    }
  }

  /**
   * A fetched database file on this machine's disk.
   *
   * @param hashed whether the file ends with etcd's integrity hash
   * @param bytes its size, including the hash
   * @param asOf the time of its content, the same on every node that fetches it; empty if it is not
   *     known
   */
  record Fetched(boolean hashed, long bytes, Optional<Instant> asOf) {
    public Fetched {
      Objects.requireNonNull(asOf, "asOf");
    }
  }
}
