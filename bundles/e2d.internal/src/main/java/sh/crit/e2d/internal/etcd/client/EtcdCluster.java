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
 * <p><b>Lifecycle.</b> Connections are made when first needed, and are shared. <b>Threading.</b>
 * Thread-safe; calls block. <b>Errors.</b> {@link E2dException}: UNREACHABLE (no answer; a change
 * may have been made nevertheless), NO_QUORUM, REFUSED_FOR_NOW (etcd refuses at the moment:
 * unhealthy cluster, learner not ready, too many learners), NOT_FOUND (no such member), FAILED.
 * <b>Cancellation.</b> Every call returns by its deadline, or sooner if the thread is interrupted.
 */
public interface EtcdCluster {
  /**
   * Proves the quorum with a linearizable read and reads the membership. If a member advertises
   * several client URLs, the result has only the one that best reaches that member.
   *
   * @param endpoints client URLs to try, in this order; not empty
   * @param deadline the time limit for the whole call
   */
  ClusterReading read(List<String> endpoints, Duration deadline) throws E2dException;

  /** Returns the status of one member. Needs no quorum. */
  MemberStatus status(String endpoint, Duration deadline) throws E2dException;

  /**
   * Whether a member that returns no status still takes part in its cluster, which is assumed if
   * its peer port answers with that cluster's ID. False if its client port accepts connections,
   * because etcd is then hung.
   *
   * @param proxied whether e2d proxies the cluster's client ports. They are then not checked,
   *     because they say nothing about etcd
   */
  boolean answersPeers(Member member, long clusterId, boolean proxied);

  /**
   * Returns the member list as one member knows it. Needs no quorum, so the latest changes may be
   * missing. A new member gets its ID from such a list.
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
   * Makes another voter the leader, and waits until it leads. The request is sent to whichever
   * endpoint is the current leader.
   */
  void moveLeader(List<String> endpoints, long memberId, Duration deadline) throws E2dException;

  /**
   * Transfers leadership away from a leader whose database may be stalled, so that it returns no
   * status. Such a leader can still do the transfer, unless it has to look up a user first.
   */
  void handOver(String leader, long memberId, Duration deadline) throws E2dException;

  /**
   * Releases the free space in a member's database. The member does not answer meanwhile, and keeps
   * defragmenting after the deadline. Fails with REFUSED_FOR_NOW while this node reads a snapshot
   * of the member, because the member would then not answer until the snapshot is complete. A
   * learner refuses this call. Leases may expire while a leader defragments, so e2d prefers a
   * {@link Defragmenter}.
   */
  void defragment(String endpoint, Duration deadline) throws E2dException;

  /** Whether this node is reading a snapshot from the member at the endpoint. */
  boolean isSendingSnapshot(String endpoint);

  /**
   * Returns the granted TTL of each short lease, by lease ID.
   *
   * @param longest leases with a longer TTL are left out
   * @param deadline the time limit for each request; there is one request per lease
   */
  Map<Long, Duration> leases(String endpoint, Duration longest, Duration deadline)
      throws E2dException;

  /** Passes each key that is attached to a lease to the consumer. */
  void leasedKeys(String endpoint, long lease, Consumer<byte[]> keys, Duration deadline)
      throws E2dException;

  /** Resets a lease to its full TTL, and returns whether it still exists. */
  boolean renewLease(String endpoint, long lease, Duration deadline) throws E2dException;

  /**
   * Disarms the NOSPACE alarm, which makes a cluster refuse writes after a member's database has
   * reached its quota. That member raises the alarm again if its database is still too large.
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
   * Disarms all CORRUPT alarms, except the fences: alarms that e2d's standby feature raises on
   * purpose to block writes.
   */
  void disarmCorruption(List<String> endpoints, Duration deadline) throws E2dException;

  /** Removes a member; NOT_FOUND if it was removed already. */
  void remove(List<String> endpoints, long memberId, Duration deadline) throws E2dException;

  /**
   * Writes a no-op entry to the Raft log, so that earlier entries count as committed even after a
   * power failure. {@link #remove} does this automatically. If another client has removed a member,
   * a sole remaining voter may still need such an entry.
   */
  void settle(String endpoint, Duration deadline) throws E2dException;

  /**
   * Enables a downgrade: all members convert their data for the previous minor version, so that
   * members of that version can take part. No node can join while the downgrade is enabled.
   * Idempotent.
   *
   * @param version the target minor version, for example {@code 3.6}; empty to cancel the downgrade
   */
  void downgrade(List<String> endpoints, String version, Duration deadline) throws E2dException;

  /**
   * The status of a member.
   *
   * @param clusterId etcd's cluster ID
   * @param memberId the member's own ID
   * @param leaderId the leader that the member knows, 0 for none
   * @param term the member's raft term
   * @param index the member's raft index
   * @param revision the member's revision
   * @param dbSize the size of the database file in bytes
   * @param learner whether the member is a learner
   * @param version the member's etcd version
   * @param problems the errors that etcd reports, verbatim: cluster alarms, or a missing leader
   * @param storage the minor version that can read the member's data, for example {@code 3.6};
   *     empty if not reported, as before 3.6
   * @param downgrade the minor version for which {@link #downgrade} is in effect; empty if there is
   *     none or it is not reported
   * @param dbInUse the bytes of the database that would remain after defragmentation
   * @param dbQuota the database size at which etcd accepts no more writes; 0 for none
   * @param applied the index of the last entry that the member has applied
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

    /**
     * Whether the member reports a CORRUPT alarm, other than one that e2d raised to block writes.
     */
    public boolean reportsCorruption() {
      return problems.stream()
          .anyMatch(p -> p.contains("CORRUPT") && EtcdStandby.fences(List.of(p)).isEmpty());
    }
  }
}
