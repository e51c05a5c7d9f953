package sh.crit.e2d.internal.owner;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.internal.owner.OwnerRule.Answer;

/**
 * Tracks one node's questions whether the cluster that owns the backup store is alive, and the
 * answers. Both are written to the store. One thread at a time.
 */
final class OwnerInquiry {
  /** The interval at which an owner that has answered is asked again. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  /**
   * The longest pause between two reads that keeps a question valid. During a longer pause, the
   * store may have been down for the owner too.
   */
  private static final Duration UNWATCHED = Duration.ofSeconds(20);

  /**
   * How often the question must be overwritten before the owner counts as alive. A single loss may
   * be an accident.
   */
  private static final int OVERWRITES = 3;

  private int overwritten;
  private Optional<StoreQuestion> open = Optional.empty();
  private long number;
  private long readNanos;
  private long skewMillis;
  private OptionalLong lastSeenNanos = OptionalLong.empty();

  /** Records that a question is in the store. */
  void asked(long question, long nowNanos) {
    number = question;
    readNanos = nowNanos;
    open = open.or(() -> Optional.of(new StoreQuestion(nowNanos)));
  }

  boolean hasAsked() {
    return number != 0;
  }

  /** Restarts the owner's time to answer, because it may have been unable to answer. */
  void restart() {
    open = Optional.empty();
  }

  /** Whether this reading has the answer to the open question. */
  boolean isAnsweredIn(OwnerRecord.Exchange exchange) {
    return open.isPresent() && exchange.answered() >= number;
  }

  /** Handles a read without an answer. An owner that keeps overwriting the question is alive. */
  void noticeOverwriting(OwnerRecord.Exchange exchange, long nowNanos) {
    if (open.isPresent() && exchange.asked() != number) {
      restart();
      overwritten++;
      if (overwritten >= OVERWRITES) {
        lastSeenNanos = OptionalLong.of(nowNanos);
      }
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
    Claimant me = rule.me();
    boolean empty = me.role() == Claimant.Role.EMPTY;
    if (isAnsweredIn(exchange)) {
      lastSeenNanos = OptionalLong.of(nowNanos);
      restart();
    }
    // A question may vanish because an owner with another encryption key has overwritten it. Only a
    // node without data restarts the wait then: anybody can damage the record, and that must not
    // block a cluster that has its data.
    if ((empty && !exchange.isOpen()) || begunNanos - readNanos > UNWATCHED.toNanos()) {
      restart();
    }
    readNanos = nowNanos;
    open.ifPresent(question -> question.unanswered(begunNanos, nowNanos));
    // Wait longer for an owner that has answered before. It may only be rebooting, and a restore
    // would keep it from starting.
    Duration patience = empty && lastSeenNanos.isPresent() ? me.place().patience() : Duration.ZERO;
    if (open.filter(q -> q.isUnresponsiveFor(rule.timeToAnswer()) && q.isUnresponsiveFor(patience))
        .isPresent()) {
      return Answer.SILENT;
    }
    return lastSeenNanos.isPresent() ? Answer.ALIVE : Answer.PENDING;
  }

  /** Whether it is time for a question. */
  boolean isDue(OwnerRecord.Exchange exchange, long nowNanos) {
    return open.isPresent()
        ? !exchange.isOpen()
        : lastSeenNanos.isEmpty() || nowNanos - lastSeenNanos.getAsLong() >= AGAIN.toNanos();
  }
}
