package sh.crit.e2d.internal.etcd.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.etcd.process.Defragmenter;

/**
 * A client for the membership of etcd clusters.
 *
 * <p><b>Lifecycle.</b> Connections are made when first needed and shared. <b>Threading.</b> Any
 * thread, concurrently; calls block. <b>Errors.</b> {@link E2dException}: UNREACHABLE (no answer; a
 * change may have been made nevertheless), NO_QUORUM, REFUSED_FOR_NOW (etcd refuses at the moment:
 * unhealthy cluster, learner not ready, too many learners), NOT_FOUND (no such member), FAILED.
 * <b>Cancellation.</b> Every call ends by its deadline; interrupting the thread ends it sooner.
 */
public interface EtcdCluster {
  /**
   * Proves the quorum with a linearizable read and reads the membership. Of the client URLs that a
   * member advertises, the reading has only the one that best reaches that member.
   *
   * @param endpoints client URLs to try, in this order; not empty
   * @param deadline for the whole call
   */
  ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException;

  /** The status of one member, without quorum. */
  MemberStatus status(String endpoint, Duration deadline) throws E2dException;

  /**
   * Whether a member that returns no status still takes part in its cluster, which is assumed if
   * its peer port answers for that cluster. The result is false for a hung etcd, which accepts
   * clients without answering them.
   *
   * @param proxied whether e2d serves the client ports of the cluster, so that they say nothing
   *     about etcd
   */
  boolean answersPeers(Member member, long clusterId, boolean proxied);

  /**
   * The members as one member knows them, without quorum; the latest changes may be missing. A new
   * member gets its id from such a list.
   */
  List<Member> known(String endpoint, Duration deadline) throws E2dException;

  /** Adds a learner and returns it as the cluster lists it. */
  Member addLearner(List<String> endpoints, String peerUrl, Duration deadline) throws E2dException;

  /** Changes the peer URL of a member; see {@link Lineage#forgetsLearners}. */
  void readdress(List<String> endpoints, long memberId, String peerUrl, Duration deadline)
      throws E2dException;

  /** Makes a learner a voter; REFUSED_FOR_NOW until it has caught up. */
  void promote(List<String> endpoints, long memberId, Duration deadline) throws E2dException;

  /**
   * Makes another voter the leader, and returns when it is. The request goes to the endpoint that
   * is the leader.
   */
  void moveLeader(List<String> endpoints, long memberId, Duration deadline) throws E2dException;

  /**
   * Transfers leadership away from a leader that may return no status because its database is
   * stalled. Such a leader still hands over, unless it has to look up a user first.
   */
  void handOver(String leader, long memberId, Duration deadline) throws E2dException;

  /**
   * Releases the free space in a member's database. The member does not answer meanwhile, and keeps
   * defragmenting after the deadline. Fails with REFUSED_FOR_NOW while this node reads a snapshot
   * of the member, because the member would then not answer until the snapshot is complete. A
   * learner refuses this call. A leader lets leases expire meanwhile, so e2d prefers a {@link
   * Defragmenter}.
   */
  void defragment(String endpoint, Duration deadline) throws E2dException;

  /** Whether this node is reading a snapshot of that member. */
  boolean isSendingSnapshot(String endpoint);

  /**
   * Returns the granted TTL of each short lease, by lease ID.
   *
   * @param longest leases with a longer TTL are left out
   * @param deadline for each call; there is one call per lease
   */
  Map<Long, Duration> leases(String endpoint, Duration longest, Duration deadline)
      throws E2dException;

  /** Passes each key that is attached to a lease to the consumer. */
  void leasedKeys(String endpoint, long lease, Consumer<byte[]> keys, Duration deadline)
      throws E2dException;

  /** Resets a lease to its full TTL, and returns whether it still exists. */
  boolean renewLease(String endpoint, long lease, Duration deadline) throws E2dException;

  /**
   * Disarms the alarm that makes a cluster refuse writes after a member's database has reached its
   * quota. That member raises it again if the database is still too large.
   */
  void acceptWrites(List<String> endpoints, Duration deadline) throws E2dException;

  /** etcd's own hash of a voter's keys. The member reads its whole database for it. */
  KeysHash keysHash(String endpoint, Duration deadline) throws E2dException;

  /**
   * A hash with its revisions. Members with equal values have the same keys, provided that nothing
   * was written in between.
   */
  record KeysHash(long revision, long compactedRevision, long hash) {}

  /**
   * Disarms all CORRUPT alarms, except those that e2d raised as fences to block writes for a
   * standby.
   */
  void disarmCorruption(List<String> endpoints, Duration deadline) throws E2dException;

  /** Removes a member; NOT_FOUND if it was removed already. */
  void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException;

  /**
   * Writes a no-op entry to the log, so that earlier entries count as committed even after a power
   * failure. {@link #remove} does this automatically; after a removal by another client, a single
   * voter may lack such an entry.
   */
  void settle(String endpoint, Duration deadline) throws E2dException;

  /**
   * Makes all members convert their data for the minor version before that of the cluster, so that
   * members of that version can take part. Meanwhile no node can join. Repeating this changes
   * nothing.
   *
   * @param version that minor version, for example {@code 3.6}; empty to end this state
   */
  void downgrade(List<String> endpoints, String version, Duration deadline) throws E2dException;

  /**
   * The status of a member.
   *
   * @param clusterId etcd's cluster id
   * @param memberId its own id
   * @param leaderId the leader that it knows, 0 for none
   * @param term its raft term
   * @param index its raft index
   * @param revision its store's revision
   * @param dbSize bytes of its database file
   * @param learner whether it has no vote
   * @param version its etcd version
   * @param problems the problems that it reports, in etcd's words: alarms of the cluster, no leader
   * @param storage the minor version that can read its data, for example {@code 3.6}; empty if it
   *     does not say, as before 3.6
   * @param downgrade the minor version for which {@link #downgrade} is in effect; empty for none,
   *     and if it does not say
   * @param dbInUse bytes of its database that defragmentation would leave
   * @param dbQuota the size of its database at which etcd accepts no more writes; 0 for none
   * @param applied the index of the last entry that it has applied
   */
  record MemberStatus(
      long clusterId,
      long memberId,
      long leaderId,
      long term,
      long index,
      long revision,
      long dbSize,
      boolean learner,
      String version,
      List<String> problems,
      String storage,
      String downgrade,
      long dbInUse,
      long dbQuota,
      long applied) {
    public MemberStatus {
      problems = List.copyOf(problems);
    }

    /** Whether the member reports a CORRUPT alarm, other than a standby's fence against writes. */
    public boolean reportsCorruption() {
      return problems.stream()
          .anyMatch(p -> p.contains("CORRUPT") && EtcdStandby.fences(List.of(p)).isEmpty());
    }
  }
}
