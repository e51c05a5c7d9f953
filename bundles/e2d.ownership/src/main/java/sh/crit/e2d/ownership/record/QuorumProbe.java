package sh.crit.e2d.ownership.record;

import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant.Intent;
import sh.crit.e2d.ownership.record.OwnerRecord.Exchange;

/**
 * Finds out whether a node's cluster has a quorum elsewhere, by writing a question into the backup
 * store's owner record and checking for an answer. Not thread-safe.
 */
final class QuorumProbe {
  private OwnerInquiry inquiry = new OwnerInquiry();

  /** Handles a read of the record, and returns the verdict for {@link Intent#PROBE}. */
  Verdict turn(OwnerProtocol.Ledger ledger, OwnerRule rule, long begunNanos, LongSupplier nanos)
      throws E2dException {
    OwnerRecord record = rule.record();
    if (rule.isClone() || !record.owner().cluster().equals(rule.me().instance().cluster())) {
      return Verdict.VACANT;
    }
    OwnerRule.Answer answer = inquiry.read(record.quorum(), rule, begunNanos, nanos.getAsLong());
    if (answer != OwnerRule.Answer.PENDING || rule.machines().areOthersGone()) {
      restart();
      return answer == OwnerRule.Answer.ALIVE ? Verdict.TAKEN : Verdict.FREE;
    }
    Exchange question = record.quorum().withQuestion(0);
    if (!record.quorum().isOpen()) {
      ledger.write(record.withQuorum(question));
    }
    inquiry.asked(question.asked(), nanos.getAsLong());
    return Verdict.ASKING;
  }

  /** Discards the pending question, so that the next call of {@code turn} asks again. */
  void restart() {
    inquiry = new OwnerInquiry();
  }
}
