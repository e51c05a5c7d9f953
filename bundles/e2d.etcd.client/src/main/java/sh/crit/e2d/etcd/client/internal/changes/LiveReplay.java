package sh.crit.e2d.etcd.client.internal.changes;

import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Replay;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;

/** Replays changes in an etcd, with one transaction for each revision. */
final class LiveReplay implements Replay {
  /**
   * Leases without keys are not revoked until the replay has granted more than this many leases.
   */
  static final int FEW_LEASES = 1000;

  private final UnaryCalls calls;
  private final LeaseKeeper keeper;
  private final Set<Long> granted = new LinkedHashSet<>();
  private final Map<Long, Long> ttls = new HashMap<>();
  private int sweepAt = FEW_LEASES;

  private LiveReplay(UnaryCalls calls, LeaseKeeper keeper) {
    this.calls = calls;
    this.keeper = keeper;
  }

  /** Starts a replay; existing leases are kept alive from now on. */
  static LiveReplay begin(UnaryCalls calls) throws E2dException {
    LeaseKeeper keeper = calls.keeper();
    try {
      calls.leases().list().forEach(keeper::add);
      return new LiveReplay(calls, keeper);
    } catch (E2dException e) {
      keeper.close();
      throw e;
    }
  }

  @Override
  public void grant(long lease, long ttlSeconds) throws E2dException {
    if (keeper.has(lease)) {
      return;
    }
    calls.leases().grant(lease, ttlSeconds);
    keeper.add(lease, ttlSeconds);
    granted.add(lease);
    ttls.put(lease, ttlSeconds);
  }

  /**
   * Grants a lease. If a lease with this ID exists with a different TTL and has no keys, it is
   * revoked first, which creates no revision. Any other existing lease with this ID is left
   * unchanged.
   */
  @Override
  public void regrant(long lease, long ttlSeconds) throws E2dException {
    if (keeper.has(lease) && !ttls.containsKey(lease)) {
      ttls.put(lease, calls.leases().describe(lease, LeaseOption.DEFAULT).getGrantedTTL());
    }
    if (keeper.has(lease) && ttls.get(lease) != ttlSeconds && isUnused(lease)) {
      keeper.remove(lease);
      SlowRequest.revoke(calls, lease);
    }
    grant(lease, ttlSeconds);
  }

  @Override
  public long apply(Revision revision) throws E2dException {
    Optional<EndedLease> ended =
        RevisionEncoder.isLarge(revision.changes())
            ? EndedLease.of(revision.changes(), calls)
            : Optional.empty();
    long reached = ended.isPresent() ? revoke(ended.get()) : transact(revision);
    if (granted.size() > sweepAt) {
      sweep();
    }
    return reached;
  }

  /**
   * Revokes the leases that this replay granted and that have no keys left, which creates no
   * revision. Otherwise there could be too many leases to keep alive, because clients may use a new
   * one for each write.
   */
  private void sweep() throws E2dException {
    for (Iterator<Long> rest = granted.iterator(); rest.hasNext(); ) {
      long lease = rest.next();
      if (isUnused(lease)) {
        rest.remove();
        ttls.remove(lease);
        keeper.remove(lease);
        SlowRequest.revoke(calls, lease);
      }
    }
    sweepAt = 2 * granted.size() + FEW_LEASES;
  }

  /**
   * Whether the lease still exists and has no keys. Expired leases are detected separately, by
   * {@link #hasLostLease}.
   */
  private boolean isUnused(long lease) throws E2dException {

    try {
      LeaseTimeToLiveResponse answer =
          calls.leases().describe(lease, LeaseOption.builder().withAttachedKeys().build());
      return answer.getKeys().isEmpty() && answer.getTTL() >= 0;
    } catch (E2dException e) {
      if (Status.fromThrowable(e).getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      // The lease has more keys than fit into a message.
      return false;
    }
  }

  private long transact(Revision revision) throws E2dException {
    ChangeRequest request = new ChangeRequest();
    RevisionEncoder encoder =
        new RevisionEncoder(revision.changes(), change -> true, calls, request).comparingCreation();
    if (!encoder.encode(RevisionEncoder.MAX_BYTES)) {
      throw failure(ErrorCode.FAILED, revision, "needs a larger heap; raise -Xmx in E2D_JAVA_OPTS");
    }
    ChangeRequest.Answer answer;
    try {
      answer = request.send(calls);
    } catch (E2dException e) {
      return SlowRequest.await(calls, e, reached -> reached >= revision.number());
    }
    if (!answer.succeeded() || answer.deleted() != encoder.deletions()) {
      throw failure(
          ErrorCode.PRECONDITION_FAILED,
          revision,
          "does not follow the last revision of this etcd");
    }
    return answer.revision();
  }

  /**
   * Deletes a lease's keys by revoking it, and returns the new revision. Then grants the lease
   * again, because the original client may have deleted the keys but kept the lease.
   */
  private long revoke(EndedLease lease) throws E2dException {
    keeper.remove(lease.id());
    long reached = SlowRequest.revoke(calls, lease.id());
    grant(lease.id(), lease.seconds());
    return reached;
  }

  private E2dException failure(ErrorCode code, Revision revision, String why) {
    return new E2dException(
        code, "etcd.replay", calls.url(), "revision " + revision.number() + " " + why);
  }

  @Override
  public boolean hasLostLease() throws E2dException {
    return !keeper.hasOnly(calls.leases().list());
  }

  @Override
  public void close() {
    keeper.close();
  }
}
