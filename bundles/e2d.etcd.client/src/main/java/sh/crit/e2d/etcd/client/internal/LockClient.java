package sh.crit.e2d.etcd.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.options.GetOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.OwnEtcds;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.internal.etcd.client.EtcdLock.Hold;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * The cluster-wide lock, implemented as an etcd key that is attached to a lease. A renewal attaches
 * the key to a new lease, in a transaction that fails if the lock has been lost. A keep-alive of
 * the old lease would not detect that another node holds the key.
 */
final class LockClient implements EtcdLock {
  private static final Logger LOGGER = LoggerFactory.getLogger(LockClient.class);
  private static final String OPERATION = "etcd.lock";
  private static final Duration GIVING_BACK = Duration.ofSeconds(5);

  private final ChannelPool channels;
  private final AnyMember any;
  private final Supplier<LockOwner> owner;

  LockClient(ChannelPool channels, AnyMember any, Supplier<LockOwner> owner) {
    this.owner = owner;
    this.channels = channels;
    this.any = any;
  }

  @Override
  public Optional<String> claim(String endpoint, Duration deadline) throws E2dException {
    GetOption local = GetOption.builder().withSerializable(true).build();
    return new MemberCalls(OPERATION, endpoint, channels, Deadline.after(deadline))
        .read(LockRequest.KEY, local).getKvs().stream()
            .filter(kv -> kv.getLease() != 0)
            .map(LockClient::claimOf)
            .findFirst();
  }

  @Override
  public Answer take(List<String> members, String claim, Duration life, Duration deadline)
      throws E2dException {
    // Try this node's own member first, because in a standby cluster no other member accepts this
    // node's writes.
    List<String> endpoints =
        members.stream().sorted(Comparator.comparing(url -> !OwnEtcds.isAt(url))).toList();
    return any.member(
        OPERATION,
        endpoints,
        deadline,
        false,
        (url, calls, status) -> {
          if (!EtcdStandby.fences(status.getErrorsList()).isEmpty()) {
            // A fence blocks all writes, so a lock that was taken earlier can neither be released
            // nor expire. Report Full instead of its holder.
            return new Answer.Full(url + ": the cluster is fenced");
          }
          try {
            return take(calls, new Claim(endpoints, owner.get().sign(claim), life));
          } catch (E2dException e) {
            if (e.code() == ErrorCode.STORAGE_UNUSABLE) {
              return new Answer.Full(e.getMessage());
            }
            throw e;
          }
        });
  }

  /** A lock request: the endpoints, the claim (who takes the lock and why), and the lease's TTL. */
  private record Claim(List<String> endpoints, String claim, Duration life) {}

  /**
   * Takes the lock. Reads the key first, so that the holder is reported even if the database is
   * full and refuses writes.
   */
  private Answer take(MemberCalls calls, Claim wish) throws E2dException {
    Optional<KeyValue> before = calls.read(KEY).getKvs().stream().findFirst();
    if (before.filter(kv -> kv.getLease() != 0).isPresent()) {
      if (!owner.get().hasAbandoned(before.get().getValue().toString(UTF_8))) {
        return heldBy(before);
      }
      LOGGER.info(
          "releasing the lock that this node held before its restart: {}", claimOf(before.get()));
      revoke(calls, before.get().getLease());
      before = Optional.empty();
    }
    // Replace a key without a lease, which would block all nodes forever. No node wrote it, because
    // nodes always attach a lease.
    before.ifPresent(
        kv -> LOGGER.warn("the key {} has no lease, so no node wrote it; it is replaced", KEY));
    long modified = before.map(KeyValue::getModRevision).orElse(0L);
    long lease = calls.grant(wish.life());
    TxnResponse answer = transact(calls, lease, LockRequest.take(modified, wish.claim(), lease));
    if (answer.isSucceeded()) {
      long now = answer.getHeader().getRevision();
      return new Answer.Taken(
          new Key(wish, before.map(KeyValue::getCreateRevision).orElse(now), lease));
    }
    return heldBy(answer.getGetResponses().get(0).getKvs().stream().findFirst());
  }

  private static String claimOf(KeyValue key) {
    return LockOwner.claimIn(key.getValue().toString(UTF_8));
  }

  private static Answer heldBy(Optional<KeyValue> found) {
    return new Answer.HeldBy(
        found.map(LockClient::claimOf).orElse("a node that has just released it"));
  }

  /** Runs the transaction, and revokes the lease if the transaction does not succeed. */
  private static TxnResponse transact(MemberCalls calls, long lease, UnaryOperator<Txn> request)
      throws E2dException {
    boolean used = false;
    try {
      TxnResponse answer = calls.transact(request);
      used = answer.isSucceeded();
      return answer;
    } finally {
      if (!used) {
        revoke(calls, lease);
      }
    }
  }

  private static void revoke(MemberCalls calls, long lease) {
    try {
      calls.revoke(lease);
    } catch (E2dException e) {
      LOGGER.debug("lease {} could not be revoked and will expire", lease, e);
    }
  }

  private final class Key implements Hold {
    private final Claim wish;
    private final long created;
    private long lease;

    Key(Claim wish, long created, long lease) {
      this.wish = wish;
      this.created = created;
      this.lease = lease;
    }

    @Override
    public void renew(Duration deadline) throws E2dException {
      lease = any.member(OPERATION, wish.endpoints(), deadline, false, this::renewed);
    }

    private long renewed(String url, MemberCalls calls, StatusResponse status) throws E2dException {
      long next = calls.grant(wish.life());
      if (!transact(calls, next, LockRequest.keep(created, wish.claim(), next)).isSucceeded()) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            OPERATION,
            KEY,
            "the lock " + KEY + " was lost: its lease expired, or somebody deleted it");
      }
      revoke(calls, lease);
      return next;
    }

    @Override
    public void close() {
      try {
        any.member(
            OPERATION,
            wish.endpoints(),
            GIVING_BACK,
            true,
            (url, calls, status) -> {
              calls.revoke(lease);
              return lease;
            });
      } catch (E2dException e) {
        if (e.code() == ErrorCode.NOT_FOUND) {
          LOGGER.debug("the lock {} was no longer held", KEY, e);
          return;
        }
        LOGGER.warn(
            "the lock {} could not be released; it expires in {} s: {}",
            KEY,
            wish.life().toSeconds(),
            e.getMessage());
      }
    }
  }

  @Override
  public void removeLeftovers(String endpoint, Duration deadline) throws E2dException {}
}
