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
 * applying the primary's changes to the standby, and fencing a cluster against writes.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link EtcdCluster}; each call has a
 * deadline of a few seconds. A {@link Mirror} or {@link Leases} belongs to one thread at a time.
 */
public interface EtcdStandby {

  /**
   * The prefix of the keys that store the role and the replication position. A restore keeps these
   * keys, unlike those under {@code /_e2d/}.
   */
  String PREFIX = "/_e2d.standby/";

  /**
   * The bits that mark an alarm as a fence. A fence is etcd's CORRUPT alarm, the only state in
   * which all members refuse puts, deletions and lease changes. The alarm is raised for a
   * nonexistent member, whose ID combines these bits with the ID of the fence.
   */
  long FENCE_MARK = 0xe2d0L << 48;

  /** The highest ID of a fence. The lowest is 1. */
  long HIGHEST_FENCE = (1L << 48) - 1;

  /** Reads the state of the cluster through its quorum. */
  State read(List<String> endpoints) throws E2dException;

  /** Reads the state as far as one member has applied it, without a quorum. */
  State readLocally(String endpoint) throws E2dException;

  /**
   * Replaces the cluster's role, unless the role has changed since {@code read} was obtained.
   *
   * @param position the replication position to store at the same time; empty to keep the current
   *     one
   * @return whether the role was replaced
   */
  boolean setRole(String endpoint, State read, String role, Optional<Position> position)
      throws E2dException;

  /**
   * Makes all members refuse every change of keys and leases, even after a restart. No write is
   * acknowledged after this returns. Reads are still served, and no lease expires.
   */
  void fence(String endpoint, long id) throws E2dException;

  /** Removes one fence; others stay. */
  void lift(String endpoint, long id) throws E2dException;

  /** Returns the IDs of the fences among the problems that a member's status reports. */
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
   * Compacts the history before a revision, and succeeds if it is already compacted. By default,
   * e2d leaves this to etcd's own compaction.
   *
   * @param wait whether to return only when the space is free again
   */
  void compact(String endpoint, long revision, boolean wait) throws E2dException;

  /**
   * Returns a mirror that applies the primary's changes to this endpoint; connects on first use.
   */
  Mirror mirror(String endpoint);

  /** Returns an object that keeps the leases at this endpoint alive; connects on first use. */
  Leases leases(String endpoint);

  /**
   * Revokes the leases whose granted TTL is at most {@code age}, unless the role has changed since
   * {@code read} was obtained.
   */
  void expireLeases(String endpoint, State read, Duration age) throws E2dException;

  /**
   * Revokes the leases whose keys differ from those last seen on the primary, so that no client
   * regains a lock that it had released there. Does nothing if the role has changed.
   */
  void releaseLocks(String endpoint, State read, LastSessions sessions) throws E2dException;

  /**
   * Lists the keys that were changed after a revision, except e2d's own: first the existing keys,
   * then the deleted ones, each group in order.
   *
   * @return false if the deleted keys are incomplete, because that revision was compacted
   */
  boolean changedAfter(String endpoint, long revision, Consumer<EtcdChanges.Change> each)
      throws E2dException;

  /** Returns the revision of a database file, which no etcd may be using. */
  long revision(Path database) throws E2dException;

  /**
   * The state of a cluster.
   *
   * @param revision the cluster's revision; it cannot grow while there is a fence
   * @param leads whether the member that answered is the leader
   * @param role the text stored by {@link #setRole}; empty for none
   * @param roleRevision the revision at which the role was written; 0 for none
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
   * @param millis when the primary wrote that revision, in milliseconds since 1970
   */
  record Position(long revision, long millis) {

    /** The position of a cluster that was never a standby. */
    public static final Position NONE = new Position(0, 0);
  }

  /**
   * A change on a standby that did not come from the primary.
   *
   * @param key one of the changed keys
   * @param expired whether the change was a lease expiry, and not a client's write
   */
  record LocalChange(Bytes key, long revision, boolean expired) {}

  /**
   * Applies the primary's changes to a standby. Several nodes may do so concurrently; each revision
   * is still applied once, in order.
   */
  interface Mirror {

    /**
     * Applies revisions in transactions that also set the new position. If time is short, several
     * revisions share a transaction. Stops when the role changes. e2d's own keys are left out.
     *
     * @param revisions consecutive revisions; those up to the current position are skipped
     * @param ttls the granted TTL in seconds, by lease ID; 0 if unknown
     * @throws E2dException PRECONDITION_FAILED if a revision does not match the standby's keys
     */
    void apply(State read, List<EtcdChanges.Revision> revisions, Map<Long, Long> ttls)
        throws E2dException;

    /**
     * Whether the next revision is partly applied: some of its deletions have already been made.
     */
    boolean hasBegunNext() throws E2dException;

    /**
     * Returns the first local change since the previous call. The first call searches from the last
     * applied revision.
     */
    Optional<LocalChange> localChange(State read) throws E2dException;

    /** Revokes some of the leases that have no keys any more. */
    void dropUnusedLeases(State read) throws E2dException;
  }

  /** Keeps the leases of a standby alive, because only the primary may expire or revoke them. */
  interface Leases extends AutoCloseable {

    /**
     * Finds new leases to keep alive, and reconnects after a failure. Called about once a second.
     */
    void keep() throws E2dException;

    @Override
    void close();
  }
}
