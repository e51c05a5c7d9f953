package sh.crit.e2d.internal.owner;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.internal.owner.OwnerRule.Answer;

/** What one node has heard from one owner. One thread at a time. */
final class OwnerInquiry {
  /** An owner that has answered is asked again so often. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  /** After a longer pause between two readings, the store may have been down for the owner too. */
  private static final Duration UNWATCHED = Duration.ofSeconds(20);

  /** One lost question may be an accident. */
  private static final int OVERWRITES = 3;

  private int overwritten;
  private Optional<StoreQuestion> open = Optional.empty();
  private long number;
  private long readNanos;
  private long skewMillis;
  private OptionalLong lastSeenNanos = OptionalLong.empty();

  /** Notes a question that is in the store now. */
  void asked(long question, long nowNanos) {
    number = question;
    readNanos = nowNanos;
    open = open.or(() -> Optional.of(new StoreQuestion(nowNanos)));
  }

  boolean hasAsked() {
    return number != 0;
  }

  /** The owner may have been unable to answer, so its time begins again. */
  void restart() {
    open = Optional.empty();
  }

  /** Whether this reading has the answer to the open question. */
  boolean isAnsweredIn(OwnerRecord.Exchange exchange) {
    return open.isPresent() && exchange.answered() >= number;
  }

  /** Takes a reading without an answer. An owner that keeps overwriting the question is alive. */
  void noticeOverwriting(OwnerRecord.Exchange exchange, long nowNanos) {
    if (open.isPresent() && exchange.asked() != number) {
      restart();
      overwritten++;
      if (overwritten >= OVERWRITES) {
        lastSeenNanos = OptionalLong.of(nowNanos);
      }
    }
  }

  /** Compares the clocks. The time for which an answer lay unread only adds to the result. */
  void compareClocks(OwnerRecord.Exchange answer, long nowMillis) {
    skewMillis = answer.answeredMillis() == 0 ? 0 : nowMillis - answer.answeredMillis();
  }

  /** How far this node's clock is ahead of the owner's, at most; 0 if that is not known. */
  long skewMillis() {
    return skewMillis;
  }

  /** Takes a reading of the store. */
  Answer read(OwnerRecord.Exchange exchange, OwnerRule rule, long begunNanos, long nowNanos) {
    Claimant me = rule.me();
    boolean empty = me.role() == Claimant.Role.EMPTY;
    if (isAnsweredIn(exchange)) {
      lastSeenNanos = OptionalLong.of(nowNanos);
      restart();
    }
    // A question that vanishes may have met an owner with another key. That must not stop a cluster
    // that has its data, because anybody can damage the record.
    if ((empty && !exchange.isOpen()) || begunNanos - readNanos > UNWATCHED.toNanos()) {
      restart();
    }
    readNanos = nowNanos;
    open.ifPresent(question -> question.unanswered(begunNanos, nowNanos));
    // An owner that was heard may only be rebooting, and a restore would keep it from starting.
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
