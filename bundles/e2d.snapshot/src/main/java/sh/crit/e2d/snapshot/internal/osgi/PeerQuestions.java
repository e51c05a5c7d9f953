package sh.crit.e2d.snapshot.internal.osgi;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeStatusView;

/** Asks the other nodes the question of one topic, and answers theirs. Thread-safe. */
final class PeerQuestions {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long PRESENCE = Duration.ofSeconds(6).toNanos();

  private final Map<Questions, Gossip.Subscription> served = new ConcurrentHashMap<>();

  private final String topic;

  PeerQuestions(String topic) {
    this.topic = topic;
  }

  void serve(Questions questions, Questions.Responder responder) {
    served.put(questions, questions.answer(topic, Questions.Asker.ANYBODY, responder));
  }

  void leave(Questions questions) {
    Optional.ofNullable(served.remove(questions)).ifPresent(Gossip.Subscription::close);
  }

  Optional<Questions> questions() {
    return served.keySet().stream().findAny();
  }

  /**
   * Asks the other nodes, and returns their answers by node name. The answer is empty for a member
   * that does not reply.
   */
  Map<String, String> ask(List<PeerSighting> sightings, Optional<NodeStatusView> status) {
    // A companion ignores etcd's members, because they run no e2d node that could answer.
    List<MemberView> members =
        status
            .filter(own -> own.companion().isEmpty())
            .map(NodeStatusView::members)
            .orElse(List.of());
    Map<String, String> answers = new HashMap<>();
    members.forEach(member -> answers.put(member.name(), ""));
    Map<String, CompletableFuture<Questions.Reply>> replies = new HashMap<>();
    Optional<Questions> questions = questions();
    for (PeerSighting peer : sightings) {
      if (questions.isPresent() && System.nanoTime() - peer.lastSeenNanos() < PRESENCE) {
        replies.put(peer.info().name(), questions.get().ask(peer.info(), topic, "", TIMEOUT));
      } else if (members.isEmpty()) {
        answers.put(peer.info().name(), "");
      }
    }
    replies.forEach((name, reply) -> answers.put(name, text(reply.join())));
    answers.remove("");
    status.map(NodeStatusView::node).ifPresent(answers::remove);
    return answers;
  }

  private static String text(Questions.Reply reply) {
    return reply.outcome() == Questions.Outcome.ANSWERED ? reply.text() : "";
  }
}
