package sh.crit.e2d.internal.snapshot;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.RestoreTrace;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/**
 * The backups of the configured store, for restoring a cluster.
 *
 * <p><b>Lifecycle.</b> Registered while {@code snapshot.file} is configured; the first call fails
 * if there is no storage plugin for it. <b>Threading.</b> Any thread; calls block. <b>Errors.</b>
 * {@link E2dException} as of {@link sh.crit.e2d.spi.storage.Store}; SNAPSHOT_DAMAGED,
 * SNAPSHOT_UNSUPPORTED and WRONG_KEY for a backup that cannot be used. <b>Cancellation.</b>
 * Interrupt the thread.
 */
public interface Backups {
  /**
   * The newest backup that can be restored, without those that this process has found unusable.
   * Reads only the catalog.
   *
   * @return empty if the store was reached and has no backup at all
   * @throws E2dException also if there are backups but none is usable: that is never reported as an
   *     empty store
   */
  Optional<Offer> newest() throws E2dException;

  /** Returns the newest restorable backup, and reports the progress of checking the changes. */
  Optional<Offer> newest(RestoreMeter progress) throws E2dException;

  /**
   * A number that changes while {@link #newest} makes progress, which takes as long as there are
   * changes to check. Returns at once.
   */
  long progress();

  /**
   * Returns the ID of the state that {@link #newest} last refused to offer without an operator's
   * command. This is one of: a backup that lacks the required encryption; the last working state
   * ({@code ID@REVISION}) of a backup whose changes cannot all be applied; or the state that waits
   * for a {@link #choice}.
   */
  Optional<String> withheld();

  /**
   * The choice that the operator was last asked to make, for example when the newest keys can be
   * restored only with outdated users. While a required choice is open, {@link #newest} fails with
   * its text. {@link #release} makes the choice, with any state in the store. Returns at once.
   */
  Optional<BackupState.Choice> choice();

  /**
   * Lets {@link #newest} offer what was {@link #withheld}, or an earlier state of that backup, and
   * lets {@link #fetch} read it, until this service ends.
   */
  void release(String id);

  /**
   * Fetches, unpacks and verifies a whole backup. After that this node does not delete it for a
   * day, whatever its age, because other nodes may still be reading it.
   *
   * @param id the id of an offer, possibly of another node
   * @param to a file that does not exist yet; it is removed after a failure
   */
  Fetched fetch(String id, Path to) throws E2dException;

  /** Fetches a backup, and reports the progress. */
  Fetched fetch(String id, Path to, RestoreMeter progress) throws E2dException;

  /** Fetches a backup so that a lease whose ID was used again keeps its first time to live. */
  Fetched fetchWithFirstTtls(String id, Path to, RestoreMeter progress) throws E2dException;

  /**
   * Returns what the store knows about a state, for the terms of its restore.
   *
   * @param id as for {@link #fetch}
   * @param now the time of the restore
   * @param inPlaceRestores whether it replaces a running cluster, whose later states are given up
   *     on purpose
   * @return empty if the provider does not know
   */
  Optional<Basis> basis(String id, Instant now, boolean inPlaceRestores) throws E2dException;

  /** Whether etcd's users or roles are known to have changed after a state. */
  boolean hasPreviousUsers(String id) throws E2dException;

  /** Returns what the store knows of the locks of a cluster. */
  LastSessions lastSessions(long clusterId) throws E2dException;

  /**
   * Returns approximately the highest revision that any cluster of this store is known to have
   * reached.
   */
  long highestRevision() throws E2dException;

  /**
   * Returns whether a cluster was restored from this store since it made its last backup. Reads
   * only the catalog and the owner's record.
   *
   * @param revision the revision that the cluster has reached
   */
  RestoreTrace restoreTrace(long clusterId, long revision) throws E2dException;

  /** Records a revision for {@link #highestRevision}, even if no backup will ever have it. */
  void noteRevision(long revision) throws E2dException;

  /**
   * Returns which etcd the cluster ran when it was last backed up. Reads only the catalog.
   *
   * @param id the state that is restored, which may be older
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
   * @param revision 0 if it is not known
   * @param asOf the time from which its leases age, unless they are known; empty if unknown
   * @param leasesSeen when the leases were recorded, in milliseconds since 1970; 0 for never
   */
  record Basis(long revision, Optional<Instant> asOf, KnownLeases leases, long leasesSeen) {}

  /**
   * Checks that {@link #fetch} is possible here: the store has the backup, the configured key opens
   * it, and there is enough space. Reads at most its beginning and writes nothing. After that this
   * node keeps the backup for a day, as after {@link #fetch}.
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
   * Excludes a backup from now on, because its content turned out to be unusable.
   *
   * @param reason one line
   */
  void reject(String id, String reason) throws E2dException;

  /**
   * A backup that can be restored.
   *
   * @param id its permanent name in this store; the same for all nodes that use the store
   * @param revision etcd's revision in it; 0 if it is not known
   * @param time when it was made
   * @param verified whether it was read back since
   * @param clusterId its cluster; 0 if it is not known
   * @param term the raft term when it was made; 0 if it is not known
   * @param index a raft index up to which it is known to be complete; 0 if it is not known
   * @param follows the cluster from whose backup this backup's cluster was restored; 0 if none is
   *     known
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
   * A database on this machine's disk.
   *
   * @param hashed whether it has etcd's own hash at its end
   * @param bytes its size with the hash
   * @param asOf the time of its content, the same on every node that fetches it; empty if it is not
   *     known
   */
  record Fetched(boolean hashed, long bytes, Optional<Instant> asOf) {
    public Fetched {
      Objects.requireNonNull(asOf, "asOf");
    }
  }
}
