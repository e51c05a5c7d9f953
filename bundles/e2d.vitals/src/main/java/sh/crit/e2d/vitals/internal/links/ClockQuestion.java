package sh.crit.e2d.vitals.internal.links;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.doctor.ClockOffset;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/** Asks another node for its time. */
final class ClockQuestion {
  static final String TOPIC = "clock";
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private ClockQuestion() {}

  static Gossip.Subscription answer(Questions questions) {
    return questions.answerInTurn(
        TOPIC, Questions.Asker.ANYBODY, text -> Long.toString(System.currentTimeMillis()));
  }

  /**
   * Returns the node's clock offset; empty if it does not answer. Blocks for a few seconds at most.
   */
  static Optional<ClockOffset> ask(Questions questions, OtherNode node) {
    if (!node.present()) {
      return Optional.empty();
    }
    long asked = System.nanoTime();
    Questions.Reply reply = questions.ask(node.info().orElseThrow(), TOPIC, "", TIMEOUT).join();
    return reply.outcome() == Questions.Outcome.ANSWERED && reply.text().matches("\\d{1,15}")
        ? Optional.of(ClockOffset.of(Long.parseLong(reply.text()), asked))
        : Optional.empty();
  }
}
