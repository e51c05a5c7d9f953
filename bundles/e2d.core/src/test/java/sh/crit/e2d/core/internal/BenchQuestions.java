package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.core.internal.stubs.QuestionsStub;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;

/** Replies from a table. Other questions are unknown. */
public final class BenchQuestions implements QuestionsStub {
  /** The answer of each node to each question, by {@code node topic text}. */
  public final Map<String, String> answers = new HashMap<>();

  /** The questions of this node, in order and in the same form. */
  public final List<String> asked = new ArrayList<>();

  /** What answers the questions of other nodes, by topic. */
  public final Map<String, Responder> responders = new HashMap<>();

  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    asked.add(peer.name() + " " + topic + " " + text);
    String answer = answers.get(peer.name() + " " + topic + " " + text);
    return CompletableFuture.completedFuture(
        answer == null
            ? Reply.of(Outcome.UNKNOWN, "does not know this")
            : Reply.of(Outcome.ANSWERED, answer));
  }

  @Override
  public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
    responders.put(topic, responder);
    return () -> responders.remove(topic);
  }
}
