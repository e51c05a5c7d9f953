package sh.crit.e2d.ownership.record;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.OwnerRule.Answer;

/**
 * Tracks one node's attempts to find out whether the cluster that owns the backup store is alive.
 * The node writes a question into the store's owner record, and the owner writes its answer there.
 * Not thread-safe.
 */
final class OwnerInquiry {
  /** The interval at which an owner that has answered is asked again. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  /**
   * If two reads of the store are further apart than this, the wait for an answer restarts, because
   * the store may have been down for the owner too.
   */
  private static final Duration UNWATCHED = Duration.ofSeconds(20);

  /** How often a question must vanish before that counts as more than an accident. */
  private static final int OVERWRITES = 3;

  private int overwritten;
  private boolean refused;
  private Optional<StoreQuestion> open = Optional.empty();
  private long number;
  private long readNanos;
  private long skewMillis;
  private OptionalLong lastSeenNanos = OptionalLong.empty();

  /** Records that a question is in the store. */
  void asked(long question, long nowNanos) {
    number = question;
    refused = false;
    readNanos = nowNanos;
    open = open.or(() -> Optional.of(new StoreQuestion(nowNanos)));
  }

  /** Records that the store is full or read-only, so that the question could not be written. */
  void refused() {
    refused = true;
  }

  boolean isRefused() {
    return refused;
  }

  boolean hasAsked() {
    return number != 0;
  }

  /** Restarts the wait for an answer, because the owner may have been unable to answer. */
  void restart() {
    open = Optional.empty();
  }

  /** Whether the exchange that was read from the store answers the open question. */
  boolean isAnsweredIn(OwnerRecord.Exchange exchange) {
    return open.isPresent() && exchange.answered() >= number;
  }

  /**
   * Handles a read in which the question has vanished, perhaps together with its answer. A cluster
   * with data asks again only a few times, because anybody can damage the record, and that must not
   * block it. An owner with another encryption key keeps overwriting the question, and so is alive.
   */
  private void noticeOverwriting(OwnerRule rule, long nowNanos) {
    overwritten = Math.min(overwritten + 1, OVERWRITES);
    boolean often = overwritten == OVERWRITES;
    if (!often || rule.mayMeetOtherKey() || rule.me().role() == Participant.Role.EMPTY) {
      restart();
    }
    if (often && rule.mayMeetOtherKey()) {
      lastSeenNanos = OptionalLong.of(nowNanos);
    }
  }

  /** Estimates the clock skew. Any delay in reading the answer can only increase the estimate. */
  void compareClocks(OwnerRecord.Exchange answer, long nowMillis) {
    skewMillis = answer.answeredMillis() == 0 ? 0 : nowMillis - answer.answeredMillis();
  }

  /** How far this node's clock is ahead of the owner's, at most; 0 if that is not known. */
  long skewMillis() {
    return skewMillis;
  }

  /** Handles a read of the store, and returns what is known about the owner. */
  Answer read(OwnerRecord.Exchange exchange, OwnerRule rule, long begunNanos, long nowNanos) {
    Participant me = rule.me();
    boolean empty = me.role() == Participant.Role.EMPTY;
    if (isAnsweredIn(exchange)) {
      lastSeenNanos = OptionalLong.of(nowNanos);
      restart();
    } else if (open.isPresent() && exchange.asked() != number) {
      noticeOverwriting(rule, nowNanos);
    }
    if (begunNanos - readNanos > UNWATCHED.toNanos()) {
      restart();
    }
    readNanos = nowNanos;
    open.ifPresent(question -> question.unanswered(begunNanos, nowNanos));
    // Wait longer for an owner that has answered before. It may only be rebooting, and a restore by
    // this node would keep it from starting again.
    Duration patience = empty && lastSeenNanos.isPresent() ? me.place().patience() : Duration.ZERO;
    if (open.filter(q -> q.isUnresponsiveFor(rule.timeToAnswer()) && q.isUnresponsiveFor(patience))
        .isPresent()) {
      return Answer.SILENT;
    }
    return lastSeenNanos.isPresent() ? Answer.ALIVE : Answer.PENDING;
  }

  /** Whether this node should write a question to the store now. */
  boolean isDue(OwnerRecord.Exchange exchange, long nowNanos) {
    return open.isPresent()
        ? !exchange.isOpen()
        : lastSeenNanos.isEmpty() || nowNanos - lastSeenNanos.getAsLong() >= AGAIN.toNanos();
  }
}
