package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/** Nobody answers questions. Simulated nodes have addresses, not names. */
final class SimQuestions implements Questions {
  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    return CompletableFuture.completedFuture(Reply.of(Outcome.UNKNOWN, "answers no questions"));
  }

  @Override
  public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
    return () -> {};
  }

  @Override
  public Gossip.Subscription answerInTurn(String topic, Asker asker, Responder responder) {
    return answer(topic, asker, responder);
  }

  @Override
  public Gossip.Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder) {
    return () -> {};
  }
}
