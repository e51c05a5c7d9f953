package sh.crit.e2d.db.internal.txn;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.db.E2dbException;
import sh.crit.e2d.db.E2dbException.Reason;
import sh.crit.e2d.db.internal.etcd.Etcd;
import sh.crit.e2d.db.internal.etcd.OutcomeUnknown;
import sh.crit.e2d.db.internal.etcd.Requests;
import sh.crit.e2d.db.internal.key.Layout;

/**
 * Finds out whether a transaction was applied when its response is lost.
 *
 * <p>Each running transaction has a token: an etcd key that no other transaction uses at that time.
 * The transaction compares the token's revision, and writes its own ID to the token. If the
 * response is lost and the token contains that ID, the transaction was applied. Otherwise this
 * class overwrites the token, so that the compare fails if the transaction still arrives. Tokens
 * are reused, and are attached to a lease, so that the tokens of a dead process are deleted. Safe
 * for use by several threads.
 */
final class IdempotencyTokens implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(IdempotencyTokens.class);

  /**
   * The time to live of the tokens' lease. Tokens are used for at most half of this time, so that
   * the lease need not be renewed.
   */
  private static final Duration LEASE = Duration.ofHours(2);

  private static final ByteString FENCE = ByteString.copyFromUtf8("-");

  private final Etcd etcd;
  private final ByteString prefix;

  /**
   * The legacy prefix of tokens, outside the namespace. Some etcd roles only permit this prefix.
   */
  private final ByteString formerPrefix;

  private final AtomicLong transactions = new AtomicLong();
  private final Deque<Token> idle = new ArrayDeque<>();

  /**
   * The leases of the tokens. New tokens use the last lease. Threads that need a lease at the same
   * time may each add one.
   */
  private final Deque<Lease> leases = new ArrayDeque<>();

  private long made;

  IdempotencyTokens(Etcd etcd, Layout layout) {
    this.etcd = etcd;
    byte[] session = new byte[8];
    new SecureRandom().nextBytes(session);
    String name = HexFormat.of().formatHex(session);
    this.prefix = ByteString.copyFromUtf8(layout.root() + "/mark/" + name + "/");
    this.formerPrefix = Layout.marks(name);
  }

  /**
   * A lease to which tokens are bound.
   *
   * @param end the {@link System#nanoTime} until which the lease may be used for tokens
   */
  private record Lease(long id, long end) {
    boolean isGood() {
      return end - System.nanoTime() > 0;
    }

    boolean isOver() {
      return System.nanoTime() - end > LEASE.toNanos() / 2;
    }
  }

  /** A token, which one transaction at a time may use. */
  static final class Token {
    private final ByteString key;
    private final Lease lease;
    private final long born;
    private long revision;

    private Token(ByteString key, Lease lease, long born) {
      this.key = key;
      this.lease = lease;
      this.born = born;
      this.revision = born;
    }

    ByteString key() {
      return key;
    }

    long lease() {
      return lease.id();
    }

    /** Returns the revision at which the token was last written, which a transaction compares. */
    long revision() {
      return revision;
    }

    void written(long at) {
      revision = at;
    }
  }

  /** Returns an ID that no other transaction has. */
  ByteString transaction() {
    return ByteString.copyFromUtf8(Long.toString(transactions.incrementAndGet()));
  }

  /**
   * Returns a token for one transaction. The caller passes it to {@link #release}, {@link #lost} or
   * {@link #resolve}.
   */
  Token acquire() {
    Optional<Token> free = reuse();
    if (free.isPresent()) {
      return free.get();
    }
    Lease known = lease(null);
    try {
      return make(prefix, known);
    } catch (E2dbException e) {
      if (e.reason() != Reason.REFUSED) {
        throw e;
      }
      return e.getMessage().contains("permission denied")
          ? make(formerPrefix, known)
          // Retry with a new lease, because a cluster that was restored from a backup does not know
          // the old one.
          : make(prefix, lease(known));
    }
  }

  private synchronized Optional<Token> reuse() {
    while (!idle.isEmpty()) {
      Token mark = idle.pop();
      if (mark.lease.isGood()) {
        return Optional.of(mark);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the lease for new tokens.
   *
   * @param refused a lease that etcd has rejected, and that must not be returned; may be null
   */
  private Lease lease(Lease refused) {
    synchronized (this) {
      Lease last = leases.peekLast();
      if (last != null && !last.equals(refused) && last.isGood()) {
        return last;
      }
    }
    // Grant the lease outside the monitor, so that threads do not also wait for each other if no
    // member answers.
    long id = etcd.grant(LEASE.toSeconds()).getID();
    Lease granted = new Lease(id, System.nanoTime() + LEASE.toNanos() / 2);
    synchronized (this) {
      leases.removeIf(Lease::isOver);
      leases.add(granted);
    }
    return granted;
  }

  private synchronized ByteString next() {
    return ByteString.copyFromUtf8(Long.toString(made++));
  }

  private Token make(ByteString below, Lease on) {
    ByteString key = below.concat(next());
    TxnResponse response =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.changedAt(key, 0))
                .addSuccess(Requests.put(key, FENCE, on.id()))
                .addFailure(Requests.getKeyOnly(key))
                .build());
    long born =
        response.getSucceeded()
            ? response.getHeader().getRevision()
            : response.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
    return new Token(key, on, born);
  }

  synchronized void release(Token mark) {
    idle.push(mark);
  }

  /**
   * Discards all idle tokens. Called when a token turns out to be deleted, because the cause (an
   * expired lease or a cleared namespace) may have deleted the other tokens too.
   */
  synchronized void lost() {
    idle.clear();
  }

  /**
   * Finds out whether a transaction was applied, and makes sure that it is not applied later.
   *
   * @return the revision at which it was applied, or 0 if it was not and never will be
   * @throws E2dbException OUTCOME_UNKNOWN
   */
  long resolve(Token mark, ByteString transaction, OutcomeUnknown doubt) {
    try {
      // If etcd responded with an error, the transaction has finished, so reading the token is
      // enough. Overwriting it could also fail, because etcd may be out of space.
      return doubt.refusal().isPresent()
          ? readOutcome(mark, transaction, doubt)
          : fence(mark, transaction, doubt);
    } catch (E2dbException e) {
      e.addSuppressed(doubt);
      throw e.reason() == Reason.OUTCOME_UNKNOWN ? e : unknown(e);
    }
  }

  private long readOutcome(Token mark, ByteString transaction, OutcomeUnknown doubt) {
    List<KeyValue> found =
        etcd.range(RangeRequest.newBuilder().setKey(mark.key()).build()).getKvsList();
    if (found.isEmpty() || found.get(0).getCreateRevision() != mark.born) {
      throw unknown(doubt);
    }
    long written = found.get(0).getModRevision();
    boolean applied = found.get(0).getValue().equals(transaction);
    mark.written(written);
    release(mark);
    return applied ? written : 0;
  }

  /**
   * Overwrites the token unless it contains the transaction's ID. The token is not reused
   * afterwards: this request may have been sent several times, and a delayed copy would overwrite
   * the ID of a later transaction.
   */
  private long fence(Token mark, ByteString transaction, OutcomeUnknown doubt) {
    TxnRequest.Builder fence =
        TxnRequest.newBuilder()
            .addCompare(Requests.createdAt(mark.key(), mark.born))
            .addSuccess(Requests.put(mark.key(), FENCE, mark.lease()));
    TxnResponse response =
        etcd.repeatable(
            TxnRequest.newBuilder()
                .addCompare(Requests.is(mark.key(), transaction))
                .addSuccess(Requests.getKeyOnly(mark.key()))
                .addFailure(Requests.nested(fence))
                .build());
    if (response.getSucceeded()) {
      return response.getResponses(0).getResponseRange().getKvs(0).getModRevision();
    }
    if (!response.getResponses(0).getResponseTxn().getSucceeded()) {
      throw unknown(doubt);
    }
    LOGGER.debug("a transaction without an answer was not applied: {}", doubt.getMessage());
    return 0;
  }

  private static E2dbException unknown(Throwable cause) {
    return new E2dbException(
        Reason.OUTCOME_UNKNOWN,
        "",
        "etcd did not confirm in time whether the transaction was applied; check whether its changes"
            + " exist before you repeat it ("
            + cause.getMessage()
            + ")",
        cause);
  }

  /** Deletes the tokens. */
  @Override
  public void close() {
    List<Lease> ending;
    synchronized (this) {
      ending = List.copyOf(leases);
      leases.clear();
      idle.clear();
    }
    ending.forEach(this::revoke);
  }

  private void revoke(Lease lease) {
    try {
      etcd.revokeOnce(lease.id());
    } catch (RuntimeException e) {
      LOGGER.debug("a lease of tokens could not be revoked, and will expire: {}", e.getMessage());
    }
  }
}
