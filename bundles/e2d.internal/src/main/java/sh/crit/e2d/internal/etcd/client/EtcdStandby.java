package sh.crit.e2d.internal.etcd.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.LastSessions;

/**
 * The etcd requests that a standby cluster and its primary need: storing the cluster's role,
 * applying the changes of another cluster, and fencing a cluster against writes.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}; each call has a
 * deadline of some seconds. A {@link Mirror} or {@link Leases} belongs to one thread at a time.
 */
public interface EtcdStandby {

  /** The prefix of the keys for role and position. A restore keeps them, unlike {@code /_e2d/}. */
  String PREFIX = "/_e2d.standby/";

  /**
   * A fence is etcd's CORRUPT alarm, the only state in which all members refuse puts, deletions and
   * lease changes. The alarm is raised for a nonexistent member, whose ID combines these bits with
   * the ID of the fence.
   */
  long FENCE_MARK = 0xe2d0L << 48;

  /** The IDs of fences are from 1 to this. */
  long HIGHEST_FENCE = (1L << 48) - 1;

  /** Reads the state of the cluster through its quorum. */
  State read(List<String> endpoints) throws E2dException;

  /** Reads the state as far as one member has applied it, without a quorum. */
  State readLocally(String endpoint) throws E2dException;

  /**
   * Replaces the role, unless it has changed since it was read.
   *
   * @param position replaces the position at the same time; empty to keep it
   * @return whether it was replaced
   */
  boolean setRole(String endpoint, State read, String role, Optional<Position> position)
      throws E2dException;

  /**
   * Makes all members refuse every change of keys and leases, also after a restart. Nothing is
   * acknowledged after this returns. Reads are served, and no lease expires.
   */
  void fence(String endpoint, long id) throws E2dException;

  /** Removes one fence; others stay. */
  void lift(String endpoint, long id) throws E2dException;

  /** The fences among the problems in the status of a member. */
  static Set<Long> fences(List<String> problems) {
    Set<Long> fences = new HashSet<>();
    for (String problem : problems) {
      Matcher alarm = Pattern.compile("memberID: *(\\d{1,20}) +alarm: *CORRUPT").matcher(problem);
      long member = alarm.find() ? Long.parseUnsignedLong(alarm.group(1)) : 0;
      if (isFence(member)) {
        fences.add(member ^ FENCE_MARK);
      }
    }
    return fences;
  }

  /** Whether a CORRUPT alarm for this member ID is a fence. */
  static boolean isFence(long memberId) {
    long id = memberId ^ FENCE_MARK;
    return id > 0 && id <= HIGHEST_FENCE;
  }

  /**
   * Drops the history before a revision; succeeds if that is gone already. By default the history
   * is left to etcd's own compaction.
   *
   * @param wait whether to return only when the space is free again
   */
  void compact(String endpoint, long revision, boolean wait) throws E2dException;

  /** Begins to apply changes of another cluster; connects when it is used. */
  Mirror mirror(String endpoint);

  /** Begins to keep leases alive; connects when it is used. */
  Leases leases(String endpoint);

  /** Revokes the leases that were granted for at most this time, unless the role has changed. */
  void expireLeases(String endpoint, State read, Duration age) throws E2dException;

  /**
   * Removes the keys that their leases had released on the primary, unless the role has changed.
   */
  void releaseLocks(String endpoint, State read, LastSessions sessions) throws E2dException;

  /**
   * Lists the keys that were changed after a revision, without those of e2d: first the existing
   * ones, then the deleted ones, each in order.
   *
   * @return false if deleted keys are missing, because that revision was compacted
   */
  boolean changedAfter(String endpoint, long revision, Consumer<EtcdChanges.Change> each)
      throws E2dException;

  /** The revision of a database that no etcd uses. */
  long revision(Path database) throws E2dException;

  /**
   * The state of a cluster.
   *
   * @param revision its revision; final if there is a fence
   * @param leads whether the member that answered is the leader
   * @param role the text of {@link #setRole}; empty for none
   * @param roleRevision the revision at which that was written; 0 for none
   */
  record State(
      long clusterId,
      long revision,
      boolean leads,
      String role,
      long roleRevision,
      Position position,
      Set<Long> fences) {

    public State {
      fences = Set.copyOf(fences);
    }
  }

  /**
   * The replication progress of a standby.
   *
   * @param revision the last revision of the primary that was applied
   * @param millis when the primary made it, since 1970
   */
  record Position(long revision, long millis) {

    /** The position of a cluster that was never a standby. */
    public static final Position NONE = new Position(0, 0);
  }

  /**
   * A change that did not come from the primary.
   *
   * @param key one of its keys
   * @param expired whether the change was a lease expiry, and not a client's write
   */
  record LocalChange(Bytes key, long revision, boolean expired) {}

  /** Applies changes. Several nodes may do so at once: each revision is applied once, in order. */
  interface Mirror {

    /**
     * Applies revisions in transactions that also set the new position; several in one if time is
     * short. Stops when the role changes. Keys of e2d are left out.
     *
     * @param revisions without a gap; those up to the position are skipped
     * @param ttls the seconds that leases were granted for; 0 if unknown
     * @throws E2dException PRECONDITION_FAILED if a revision does not fit the keys
     */
    void apply(State read, List<EtcdChanges.Revision> revisions, Map<Long, Long> ttls)
        throws E2dException;

    /** Whether the revision after the position is applied in part: some of its keys are deleted. */
    boolean hasBegunNext() throws E2dException;

    /**
     * Returns the first local change since the last call, or else since the last applied revision.
     */
    Optional<LocalChange> localChange(State read) throws E2dException;

    /** Revokes some of the leases that have no keys any more. */
    void dropUnusedLeases(State read) throws E2dException;
  }

  /** Keeps the leases of a standby alive, because only the primary may expire or revoke them. */
  interface Leases extends AutoCloseable {

    /** Finds new leases, and connects again after a failure. Called about once a second. */
    void keep() throws E2dException;

    @Override
    void close();
  }
}
